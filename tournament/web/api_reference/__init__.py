"""The interactive reference of the REST API. It is an ordinary page, outside `web.api`."""
