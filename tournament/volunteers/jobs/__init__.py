"""Jobs of tournaments as tasks for volunteers: on which terms they go out, how they are judged."""
