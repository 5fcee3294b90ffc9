/*
 * A fake BOINC client for Windows. Run `client.exe PROGRAM` in a slot.
 *
 * It shares memory with the program and suspends the program once. It prints whether the
 * program actually paused, and its exit status.
 */
#define WIN32_LEAN_AND_MEAN
#include <windows.h>
#include <stdio.h>
#include <string.h>

enum { CHANNEL = 1024, CONTROL = 0, STATUS = 5 };
static volatile char *channels;
static PROCESS_INFORMATION program;

static void order(const char *text) {
    for (size_t i = 0; i <= strlen(text); i++) channels[CHANNEL * CONTROL + 1 + i] = text[i];
    channels[CHANNEL * CONTROL] = 1;
    while (channels[CHANNEL * CONTROL] &&
           WaitForSingleObject(program.hProcess, 10) == WAIT_TIMEOUT) {}
}

static unsigned long long cpu(void) {
    FILETIME made, ended, kernel, user;
    GetProcessTimes(program.hProcess, &made, &ended, &kernel, &user);
    return ((unsigned long long)kernel.dwHighDateTime << 32 | kernel.dwLowDateTime) +
           ((unsigned long long)user.dwHighDateTime << 32 | user.dwLowDateTime);
}

/* The suspended program's main thread still polls for messages, which uses almost no CPU time. */
static void pause_once(void) {
    const unsigned long long second = 10000000;
    order("<suspend/>");
    for (int tries = 0; tries < 20; tries++) {
        unsigned long long before = cpu();
        Sleep(2000);
        if (cpu() - before > second / 20) continue;
        printf("it stood still\n");
        break;
    }
    order("<resume/>");
}

int main(int count, char **words) {
    HANDLE memory = CreateFileMappingA(INVALID_HANDLE_VALUE, NULL, PAGE_READWRITE, 0, 8 * CHANNEL,
                                       "shm_boinc_0");
    channels = MapViewOfFile(memory, FILE_MAP_ALL_ACCESS, 0, 0, 0);
    FILE *file = fopen("init_data.xml", "wb");
    if (count != 2 || !channels || !file) return 1;
    fprintf(file, "<app_init_data>\n<comm_obj_name>boinc_0</comm_obj_name>\n"
                  "<client_pid>%lu</client_pid>\n</app_init_data>\n", GetCurrentProcessId());
    fclose(file);
    STARTUPINFOA start = {.cb = sizeof start};
    if (!CreateProcessA(words[1], words[1], NULL, NULL, FALSE,
                        CREATE_NO_WINDOW | IDLE_PRIORITY_CLASS, NULL, NULL, &start, &program)) {
        printf("not started: error %lu\n", GetLastError());
        return 1;
    }
    int told = 0;
    while (WaitForSingleObject(program.hProcess, 100) == WAIT_TIMEOUT) {
        if (!channels[CHANNEL * STATUS]) continue;
        channels[CHANNEL * STATUS] = 0;
        if (++told == 1) pause_once();
    }
    DWORD status;
    GetExitCodeProcess(program.hProcess, &status);
    printf("it ended with %lu and had told %s\n", status,
           strstr((char *)channels + CHANNEL * STATUS + 1, "<fraction_done>1.0") ? "all" : "less");
    return 0;
}
