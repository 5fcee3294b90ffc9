/* Communication with the BOINC client: control messages come in, progress reports go out. */
#pragma once
#include "slot.h"
#include "system.h"

/* BOINC's exit codes. KEEP_RUNNING is not an exit code; it means that the app should continue. */
enum { OK = 0, ABORTED = 194, FAILURE = 195, OUT_OF_MEMORY = 205, NOT_STARTED = 206,
       KEEP_RUNNING = -1 };

void client_connect(const init_data *data);
/*
 * Handle the client's pending control message, pausing or resuming `worker` if requested.
 * Return the status to exit with, or KEEP_RUNNING.
 */
int client_poll(thread *worker);
bool client_paused(void);
/* Report the CPU time used and the fraction of the job that is done, at most once per second. */
void client_report_progress(double fraction);
void client_report_done(void); /* reports 100% and waits briefly for the client to read it */
