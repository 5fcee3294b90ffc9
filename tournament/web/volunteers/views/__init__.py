"""The pages of volunteers and of instructors about them (BOINC's own calls: rpc_views)."""
