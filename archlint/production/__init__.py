"""What a repository deploys: rendered objects and resources, with the source location of each value."""
