"""Commands and options that help edit a manifest."""
