#include "client.h"
#include "checkpoint.h"
#include <stdio.h>
#include <string.h>

/*
 * Layout of the memory shared with the client. Byte 0 of a channel is non-zero while the
 * channel holds a message. The text of the message follows.
 */
enum { CHANNEL = 1024, CHANNELS = 8, CONTROL = 0, HEARTBEAT = 4, STATUS = 5 };
#define SECOND 1000000000ull
#if !defined(HEARTBEAT_PATIENCE) /* seconds without a heartbeat; tests override it */
#define HEARTBEAT_PATIENCE 30
#endif

static const init_data *client;
static volatile char *channels; /* NULL if there is no connection to a client */
static uint64_t last_heartbeat, last_check, last_report;
static bool paused;
static int checkpoints;
static double checkpoint_cpu;

void client_connect(const init_data *data) {
    client = data;
    if (data->present)
        channels = shared_memory_open("boinc_mmap_file", data->shared, CHANNELS * CHANNEL);
    last_heartbeat = last_check = now_ns();
    checkpoint_cpu = data->cpu_time;
}

static bool receive(int channel, char text[CHANNEL]) {
    volatile char *from = channels + channel * CHANNEL;
    if (!*from) return false;
    for (int i = 1; i < CHANNEL; i++) text[i - 1] = from[i];
    text[CHANNEL - 1] = 0;
    *from = 0;
    return true;
}

static bool client_is_gone(void) {
    char text[CHANNEL];
    uint64_t now = now_ns();
    if (channels && receive(HEARTBEAT, text)) last_heartbeat = now;
    if (!client->process) return channels && now - last_heartbeat > HEARTBEAT_PATIENCE * SECOND;
    if (now - last_check < 10 * SECOND) return false;
    last_check = now;
    return !process_exists(client->process);
}

/* Nothing needs to be saved before exiting, because the job resumes from its checkpoint. */
int client_poll(thread *worker) {
    char text[CHANNEL];
    if (!client) return KEEP_RUNNING; /* `client_connect` has not been called yet */
    if (client_is_gone()) return OK;
    if (!channels || !receive(CONTROL, text)) return KEEP_RUNNING;
    if (strstr(text, "<abort/>")) return ABORTED;
    if (strstr(text, "<quit/>")) return OK;
    if (strstr(text, "<suspend/>") && !paused) {
        paused = true;
        if (worker) thread_pause(worker);
    } else if (strstr(text, "<resume/>") && paused) {
        paused = false;
        if (worker) thread_resume(worker);
    }
    return KEEP_RUNNING;
}

bool client_paused(void) { return paused; }

static bool status_was_read(void) { return !channels[STATUS * CHANNEL]; }

static void report(double fraction) {
    volatile char *to = channels + STATUS * CHANNEL;
    char text[CHANNEL - 1];
    double cpu = client->cpu_time + cpu_seconds();
    if (checkpoints != checkpoints_written) {
        checkpoints = checkpoints_written;
        checkpoint_cpu = cpu;
    }
    int size = snprintf(text, sizeof text,
                        "<current_cpu_time>%e</current_cpu_time>\n"
                        "<checkpoint_cpu_time>%e</checkpoint_cpu_time>\n"
                        "<fraction_done>%e</fraction_done>\n",
                        cpu, checkpoint_cpu, fraction);
    for (int i = 0; i <= size; i++) to[i + 1] = text[i];
    *to = 1;
    last_report = now_ns();
}

void client_report_progress(double fraction) {
    if (channels && !paused && status_was_read() && now_ns() - last_report >= SECOND)
        report(fraction);
}

static void wait_until_status_read(void) {
    for (int i = 0; i < 100 && !status_was_read(); i++) sleep_ms(50);
}
void client_report_done(void) {
    if (!channels || paused) return;
    wait_until_status_read();
    if (status_was_read()) report(1);
    wait_until_status_read();
}
