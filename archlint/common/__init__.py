"""Small helpers that every package uses. They import no other package of archlint."""
