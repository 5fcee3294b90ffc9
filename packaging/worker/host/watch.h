/*
 * Wall-clock watchdog for calls into the sandbox. It is only a safety net: on a healthy
 * computer, a call uses up its fuel (instruction budget) long before the watchdog fires.
 */
#pragma once
#include <stdbool.h>
#include <stdint.h>

/*
 * Mark the start and the end of a guest call that has a budget of `fuel`. Call these on the job
 * thread.
 */
void watch_begin(uint64_t fuel);
void watch_end(void);

/*
 * Return true if the current call has exceeded its wall-clock limit. Call this several times
 * per second on the supervising thread. Time does not count while the job is paused or the
 * whole process is suspended.
 */
bool watch_overdue(bool paused);
