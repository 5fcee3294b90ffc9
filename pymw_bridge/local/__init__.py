"""Worker processes on the master's own machine, for the `multicore` and `generic` interfaces.

Start with `pool.Pool`, which starts, monitors and stops the workers and sends them tasks. The code
that runs inside a worker is in `pymw_bridge.child`.
"""
