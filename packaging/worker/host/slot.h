/*
 * The slot: the folder in which the BOINC client runs a job. The file and element names in it
 * are defined by BOINC's API.
 */
#pragma once
#include <stdbool.h>

enum { PATH = 1200 }; /* buffer size for a path */

/* The contents of init_data.xml, in which the client describes the job and itself. */
typedef struct {
    bool present; /* false if the app runs without a client */
    char shared[200]; /* name of the shared memory on Windows */
    long process; /* the client's process ID; 0 if unknown */
    double cpu_time; /* seconds used by earlier runs, up to the last checkpoint */
    double checkpoint_period;
    bool counts_address_space; /* the client treats address space as used memory */
    double swap_limit; /* bytes of address space above which such a client stops running a job */
} init_data;
void slot_read_init_data(init_data *data);

/*
 * Resolve a BOINC open name (a logical file name) into `path`. Return true if it is a soft
 * link.
 */
bool slot_path(const char *open_name, char path[PATH]);
