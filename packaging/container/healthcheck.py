"""The container's health check: exit with status 0 if the web server answers /healthz."""

import sys
from http.client import HTTPConnection, HTTPException

connection = HTTPConnection("127.0.0.1", 8000, timeout=8)  # Unlike urllib, this ignores http_proxy.
try:
    connection.request("GET", "/healthz")
    status = connection.getresponse().status
except (OSError, HTTPException) as error:
    sys.exit(f"The web server does not answer: {error}")
if status != 200:
    sys.exit(f"/healthz returned HTTP {status}.")
