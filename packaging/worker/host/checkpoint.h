/*
 * The job's checkpoint: a text file that lets the job resume in a later process. It is written
 * no more often than the volunteer's preferences allow. Call these functions only on the job
 * thread.
 */
#pragma once
#include <stddef.h>

extern volatile int checkpoints_written;

void checkpoint_begin(double period); /* minimum seconds between writes */
void checkpoint_save(const char *text, size_t size);
/*
 * Write the pending checkpoint if the period has elapsed. Call this regularly. A failed write
 * is retried one period later, because a job needs its checkpoint only if it is interrupted.
 */
void checkpoint_flush(void);
char *checkpoint_load(size_t *size); /* The caller frees the text. NULL if there is no checkpoint. */
