#include "slot.h"
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_BYTES = 4000000 };
enum { DEFAULT_SWAP_PERCENT = 75 }; /* BOINC's default for "Page/swap file: use at most" */
#if defined(__linux__)
#define LINUX true
#else
#define LINUX false
#endif

/*
 * Copy the text of the first XML element called `name` into `value`. Return false if the
 * element is missing or too long.
 */
static bool element(const char *text, const char *name, char *value, size_t capacity) {
    char open[60];
    snprintf(open, sizeof open, "<%s>", name);
    const char *begin = strstr(text, open);
    if (!begin) return false;
    begin += strlen(open);
    size_t size = strcspn(begin, "<");
    if (size >= capacity) return false;
    memcpy(value, begin, size);
    value[size] = 0;
    return true;
}
static double number(const char *text, const char *name, double fallback) {
    char value[60];
    return element(text, name, value, sizeof value) ? strtod(value, NULL) : fallback;
}

/*
 * Remove the volunteer's project preferences from the XML. They may contain elements with the
 * same names as the elements that this app reads.
 */
static void strip_project_preferences(char *text) {
    static const char end[] = "</project_preferences>";
    char *from = strstr(text, "<project_preferences>"), *to = strstr(text, end);
    if (from && to && from < to) memmove(from, to + strlen(end), strlen(to + strlen(end)) + 1);
}

/* On Linux, BOINC 8.2.14 and 8.2.15 count a job's address space against the swap space. */
static bool counts_address_space(const char *text) {
    double version = number(text, "major_version", 0) * 1e6 +
                     number(text, "minor_version", 0) * 1e3 + number(text, "release", 0);
    return LINUX && version >= 8002014 && version <= 8002015 && number(text, "m_swap", 1) > 0;
}

void slot_read_init_data(init_data *data) {
    *data = (init_data){.present = false};
    FILE *file = fopen("init_data.xml", "rb");
    if (!file) return;
    char *text = calloc(1, MAX_BYTES + 1);
    if (text && fread(text, 1, MAX_BYTES, file)) {
        strip_project_preferences(text);
        data->present = true;
        if (!element(text, "comm_obj_name", data->shared, sizeof data->shared)) *data->shared = 0;
        data->process = (long)number(text, "client_pid", 0);
        data->cpu_time = number(text, "wu_cpu_time", 0);
        data->checkpoint_period = number(text, "checkpoint_period", 60);
        data->counts_address_space = counts_address_space(text);
        data->swap_limit = number(text, "m_swap", INFINITY) *
                           number(text, "vm_max_used_pct", DEFAULT_SWAP_PERCENT) / 100;
    }
    free(text);
    fclose(file);
}

bool slot_path(const char *open_name, char path[PATH]) {
    char line[PATH] = "";
    snprintf(path, PATH, "%s", open_name);
    FILE *file = fopen(open_name, "rb");
    if (!file) return false;
    size_t size = fread(line, 1, sizeof line - 1, file);
    fclose(file);
    return size && !strncmp(line, "<soft_link>", 11) && element(line, "soft_link", path, PATH);
}
