"""The `Team` implementations for each backend, and the protocol that they share.

Start with `rpc_client.py` (the referee's side) and `rpc_server.py` (the team's side). `wasm.py`,
`native.py` and `inprocess.py` supply the transport. Modules ending in `_guest` run inside the
sandbox.
"""
