#include "watch.h"
#include "constants.h"
#include "system.h"
#include <stdatomic.h>

#define MAX_POLL_GAP 1000000000ull /* a longer gap means that the process was suspended */

static _Atomic uint64_t allowed; /* time limit of the current call in ns; 0 if there is none */
static atomic_uint call;         /* sequence number of the current call */

void watch_begin(uint64_t fuel) {
    double seconds = (double)fuel / FUEL_PER_SECOND * WALL_FACTOR + WALL_SPARE;
    call++;
    allowed = seconds < 1e9 ? (uint64_t)(seconds * 1e9) : UINT64_MAX;
}
void watch_end(void) { allowed = 0; }

bool watch_overdue(bool paused) {
    static uint64_t last, taken;
    static unsigned watched;
    uint64_t now = now_ns(), passed = now - last, limit = allowed;
    last = now;
    if (watched != call || !limit) {
        watched = call;
        taken = 0;
        return false;
    }
    if (!paused && passed < MAX_POLL_GAP) taken += passed;
    return taken > limit;
}
