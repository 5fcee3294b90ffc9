/*
 * A fake job program for the slot tests, which needs no Python interpreter.
 *
 * It implements jobs:steps, jobs:read, jobs:team, jobs:grow and jobs:fail. It is compiled to
 * WebAssembly without a C library, and `wasm_component.py` wraps it as a component.
 */

typedef struct { char *data; unsigned size; } text;
#define HOST(name) __attribute__((import_module("host"), import_name(name)))
HOST("host-write") void host_write(unsigned target, const char *data, unsigned size);
HOST("file-read") void host_file_read(const char *name, unsigned size, text *content);
HOST("guest-open") void guest_open(const char *image, unsigned size, const char *seed,
                                   unsigned seed_size, const char *terms, unsigned terms_size,
                                   text *told);
HOST("guest-call") void guest_call(unsigned guest, unsigned long long fuel, const char *request,
                                   unsigned size, text *told);
HOST("job-progress") void job_progress(double share);
HOST("checkpoint-save") void host_checkpoint_save(const char *data, unsigned size);
HOST("checkpoint-load") void host_checkpoint_load(text *saved);

static unsigned length(const char *words) {
    unsigned size = 0;
    while (words[size]) size++;
    return size;
}

static char reply[70000];
static unsigned used;
static void byte(int value) { /* Append as U+0000 to U+00FF, encoded in UTF-8. */
    value &= 0xff;
    if (value < 0x80) {
        reply[used++] = (char)value;
        return;
    }
    reply[used++] = (char)(0xc0 | value >> 6);
    reply[used++] = (char)(0x80 | (value & 0x3f));
}
static void little(unsigned value, int count) {
    for (; count--; value >>= 8) byte((int)value);
}
static void say(const char *words) {
    while (*words) byte(*words++);
}

static unsigned checksum(const char *data, unsigned size) {
    unsigned sum = ~0u;
    for (unsigned i = 0; i < size; i++) {
        sum ^= (unsigned char)data[i];
        for (int k = 0; k < 8; k++) sum = sum >> 1 ^ (sum & 1 ? 0xedb88320u : 0);
    }
    return ~sum;
}

/* The output file is a result document in gzip format, stored without compression. */
static char document[5000];
static void done(const char *value) {
    static const char *const parts[] = {
        "{\"error\":null,\"format\":\"pymw-result/1\",\"ok\":true,\"seconds\":0,"
        "\"stderr\":\"\",\"stdout\":\"\",\"value\":", 0, "}"};
    unsigned size = 0;
    for (int i = 0; i < 3; i++)
        for (const char *at = parts[i] ? parts[i] : value; *at; at++) document[size++] = *at;
    say("done\n\x1f\x8b\b");
    little(0, 7);
    byte(1); /* Final deflate block, uncompressed. */
    little(size, 2);
    little(~size, 2);
    for (unsigned i = 0; i < size; i++) byte(document[i]);
    little(checksum(document, size), 4);
    little(size, 4);
}

static text file(const char *name) { /* Read a file through the host, without the "ok\n" prefix. Data is null if it is missing. */
    text content;
    host_file_read(name, length(name), &content);
    if (content.size < 3 || content.data[0] != 'o') return (text){0, 0};
    return (text){content.data + 3, content.size - 3};
}

/* Print the step number, then wait until the test creates the file that allows this step. */
static void wait_at(int step) {
    char at[] = "at 0\n", gate[] = "gate-0";
    at[3] = gate[5] = (char)('0' + step);
    host_write(2, at, 5);
    while (!file(gate).data) {}
}

static void steps(int count) {
    text saved;
    host_checkpoint_load(&saved);
    int begun = saved.size == 1 && saved.data[0] >= '0' ? saved.data[0] - '0' : 0;
    if (begun > count) begun = 0;
    for (int step = begun; step < count; step++) {
        wait_at(step);
        char next = (char)('1' + step);
        host_checkpoint_save(&next, 1);
        job_progress((step + 1.0) / count);
    }
    char value[] = "{\"begun\":0}";
    value[9] = (char)('0' + begun);
    done(value);
}

static void read(void) {
    text content = file("in_1");
    char value[1000] = "\"";
    unsigned size = 1;
    for (unsigned i = 0; i < content.size; i++) value[size++] = content.data[i];
    value[size] = '"';
    done(value);
}

/* Simulate a team that never returns, in a second guest of the image that the task names. */
static void team(const char *image) {
    static const char terms[] = "50.0.1 67108864 0 0 0 65536 65536";
    text told;
    guest_open(image, 64, "seed", 4, terms, sizeof terms - 1, &told);
    guest_call(0, 1ull << 60, "spin", 4, &told);
}

/* Allocate 300 MB of memory between two steps, as two large agents would. */
static void grow(void) {
    wait_at(0);
    __builtin_wasm_memory_grow(0, 300000000 / 65536);
    wait_at(1);
    done("null");
}

/* Return a pointer to the text after `words` in the task, or null if `words` is not found. */
static const char *after(text task, const char *words) {
    unsigned size = length(words);
    for (unsigned i = 0; i + size < task.size; i++) {
        unsigned k = 0;
        while (k < size && task.data[i + k] == words[k]) k++;
        if (k == size) return task.data + i + k;
    }
    return 0;
}

text *call(const char *request, unsigned size) {
    static text answer;
    if (size == 4 && *request == 's')
        for (;;) {}
    text task = file("task");
    const char *first = after(task, "\"args\":[");
    if (!task.data) say("later\nOSError: task cannot be read");
    else if (after(task, "jobs:steps")) steps(*first - '0');
    else if (after(task, "jobs:grow")) grow();
    else if (after(task, "jobs:read")) read();
    else if (after(task, "jobs:team")) team(after(task, "\"image\":\""));
    else if (after(task, "overloaded")) say("later\nOverloaded: too much to do");
    else if (after(task, "crash")) __builtin_trap();
    else if (after(task, "jobs:fail")) say("failed\nValueError: a bug");
    else say("refused\nThis program knows no such function.");
    answer = (text){reply, used};
    return &answer;
}
