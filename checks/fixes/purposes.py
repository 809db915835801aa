"""The `purpose` that several checks share. A Fix names all second changes of one purpose in one sentence."""

WITHIN_CONNECTION_LIMIT = "To stay within the connection limit"
WITHIN_LIMIT = "To avoid hitting a limit ({summary})"
NOT_ALL_AT_ONCE = "To keep a bad change from taking down every instance"
