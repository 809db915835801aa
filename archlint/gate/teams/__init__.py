"""Reports a change's effects on other systems at the edits that cause them."""
