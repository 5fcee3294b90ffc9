#if defined(_WIN32)
#define WIN32_LEAN_AND_MEAN
#include "system.h"
#include <aclapi.h>
#include <errno.h>
#include <psapi.h>
#include <sddl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <windows.h>

static const char *error_text(DWORD error) {
    static char text[300];
    DWORD flags = FORMAT_MESSAGE_FROM_SYSTEM | FORMAT_MESSAGE_IGNORE_INSERTS;
    DWORD size = FormatMessageA(flags, NULL, error, 0, text, sizeof text - 30, NULL);
    while (size && strchr("\r\n. ", text[size - 1])) size--;
    snprintf(text + size, sizeof text - size, " (error %lu)", error);
    return text;
}
const char *system_error(void) { return error_text(GetLastError()); }

/* ---- libraries ---- */

static DWORD why_not_loaded;

void *library_open(const char *path) {
    char own[1200]; /* LoadLibrary needs backslashes, and adds ".dll" to a name without a dot */
    snprintf(own, sizeof own, "%s", path);
    for (char *at = own; *at; at++)
        if (*at == '/') *at = '\\';
    HMODULE library = LoadLibraryExA(own, NULL, 0);
    why_not_loaded = GetLastError();
    return (void *)library;
}
void *library_find(void *library, const char *name) {
    return (void *)(uintptr_t)GetProcAddress((HMODULE)library, name);
}
const char *library_error(void) { return error_text(why_not_loaded); }

/* ---- the job thread ---- */

struct thread {
    HANDLE handle;
    void (*function)(void *);
    void *argument;
};

static DWORD WINAPI run(void *data) {
    thread *worker = data;
    worker->function(worker->argument);
    return 0;
}

thread *thread_start(void (*function)(void *), void *argument, size_t stack) {
    thread *worker = calloc(1, sizeof *worker);
    if (!worker) return NULL;
    worker->function = function;
    worker->argument = argument;
    worker->handle =
        CreateThread(NULL, stack, run, worker, STACK_SIZE_PARAM_IS_A_RESERVATION, NULL);
    return worker->handle ? worker : NULL;
}
thread *thread_start_forked(void (*function)(void *), size_t stack) {
    (void)function, (void)stack;
    return NULL;
}
bool thread_ended(thread *worker, int milliseconds) {
    return WaitForSingleObject(worker->handle, (DWORD)milliseconds) == WAIT_OBJECT_0;
}
void thread_pause(thread *worker) { SuspendThread(worker->handle); }
void thread_resume(thread *worker) { ResumeThread(worker->handle); }

/* ---- time, memory, processes ---- */

uint64_t now_ns(void) {
    LARGE_INTEGER now, second;
    QueryPerformanceCounter(&now);
    QueryPerformanceFrequency(&second);
    return (uint64_t)((double)now.QuadPart / (double)second.QuadPart * 1e9);
}

static double seconds(FILETIME time) {
    return (double)((uint64_t)time.dwHighDateTime << 32 | time.dwLowDateTime) / 1e7;
}
double cpu_seconds(void) {
    FILETIME created, ended, kernel, user;
    GetProcessTimes(GetCurrentProcess(), &created, &ended, &kernel, &user);
    return seconds(kernel) + seconds(user);
}

uint64_t peak_memory(void) {
    PROCESS_MEMORY_COUNTERS counters;
    bool ok = K32GetProcessMemoryInfo(GetCurrentProcess(), &counters, sizeof counters);
    return ok ? counters.PeakWorkingSetSize : 0;
}

void sleep_ms(int milliseconds) { Sleep((DWORD)milliseconds); }
void exit_now(int status) {
    TerminateProcess(GetCurrentProcess(), (UINT)status);
    for (;;) Sleep(INFINITE);
}

bool process_exists(long number) {
    HANDLE process = OpenProcess(PROCESS_QUERY_LIMITED_INFORMATION, FALSE, (DWORD)number);
    if (!process) return GetLastError() == ERROR_ACCESS_DENIED; /* it belongs to another user */
    DWORD status;
    bool runs = !GetExitCodeProcess(process, &status) || status == STILL_ACTIVE;
    CloseHandle(process);
    return runs;
}

/* Windows does not overcommit memory, and the job program and two teams may need 1 GB. */
const char *memory_limit_error(void) {
    MEMORYSTATUSEX memory = {.dwLength = sizeof memory};
    if (!GlobalMemoryStatusEx(&memory) || memory.ullAvailPageFile >= 1ull << 30) return NULL;
    return "This computer has less than 1 GB of free memory. Close some programs or increase the "
           "size of the Windows page file.";
}
void minimise_address_space(void) {} /* no Windows client counts address space */
virtual_size address_space(void) { return (virtual_size){0, 0}; }

void log_unlocked(const char *text) {
    DWORD written;
    WriteFile(GetStdHandle(STD_ERROR_HANDLE), text, (DWORD)strlen(text), &written, NULL);
}

/* ---- files ---- */

void log_open(const char *path) {
    SetErrorMode(SEM_FAILCRITICALERRORS | SEM_NOGPFAULTERRORBOX | SEM_NOOPENFILEERRORBOX);
    if (freopen(path, "a", stderr)) setvbuf(stderr, NULL, _IONBF, 0);
}

enum lock file_lock(const char *path, intptr_t *handle) {
    /* Opening the file with no sharing allowed acts as the lock. */
    HANDLE file = CreateFileA(path, GENERIC_WRITE, 0, NULL, OPEN_ALWAYS, 0, NULL);
    *handle = (intptr_t)file;
    if (file != INVALID_HANDLE_VALUE) return LOCKED;
    return GetLastError() == ERROR_SHARING_VIOLATION ? BUSY : DENIED;
}
void file_unlock(intptr_t handle) { CloseHandle((HANDLE)handle); }

static bool write_all(HANDLE file, const char *data, size_t size) {
    while (size) {
        DWORD count, chunk = size < 1u << 30 ? (DWORD)size : 1u << 30;
        if (!WriteFile(file, data, chunk, &count, NULL) || !count) return false;
        data += count;
        size -= count;
    }
    return FlushFileBuffers(file);
}
/* Rename with retries. Virus scanners open new files, which blocks a rename for a moment. */
static bool replace(const char *from, const char *to) {
    for (int tries = 0; tries < 20; tries++) {
        if (MoveFileExA(from, to, MOVEFILE_REPLACE_EXISTING | MOVEFILE_WRITE_THROUGH)) return true;
        DWORD error = GetLastError();
        if (error != ERROR_ACCESS_DENIED && error != ERROR_SHARING_VIOLATION) return false;
        Sleep(50);
    }
    return false;
}
bool file_save(const char *path, const void *data, size_t size) {
    char part[1200];
    snprintf(part, sizeof part, "%s.%lu.part", path, GetCurrentProcessId());
    HANDLE file = CreateFileA(part, GENERIC_WRITE, 0, NULL, CREATE_ALWAYS, 0, NULL);
    if (file == INVALID_HANDLE_VALUE) return false;
    bool ok = write_all(file, data, size);
    DWORD why = GetLastError();
    CloseHandle(file);
    if (ok && replace(part, path)) return true;
    if (ok) why = GetLastError();
    DeleteFileA(part);
    SetLastError(why);
    return false;
}
bool disk_full(void) {
    DWORD error = GetLastError();
    return error == ERROR_DISK_FULL || error == ERROR_HANDLE_DISK_FULL ||
           error == ERROR_DISK_QUOTA_EXCEEDED;
}

void file_touch(const char *path) {
    FILETIME now;
    const DWORD shared = FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE;
    HANDLE file = CreateFileA(path, FILE_WRITE_ATTRIBUTES, shared, NULL, OPEN_EXISTING, 0, NULL);
    if (file == INVALID_HANDLE_VALUE) return;
    GetSystemTimeAsFileTime(&now);
    SetFileTime(file, NULL, NULL, &now);
    CloseHandle(file);
}

/* Return the user that this process runs as. The caller frees the result. */
static TOKEN_USER *current_user(void) {
    HANDLE token;
    DWORD size = 0;
    TOKEN_USER *user = NULL;
    if (!OpenProcessToken(GetCurrentProcess(), TOKEN_QUERY, &token)) return NULL;
    GetTokenInformation(token, TokenUser, NULL, 0, &size);
    if (size) user = malloc(size);
    if (user && !GetTokenInformation(token, TokenUser, user, size, &size)) {
        free(user);
        user = NULL;
    }
    CloseHandle(token);
    return user;
}

/*
 * Return the group of a BOINC client that runs as a service under another user account, or NULL
 * if that group does not exist.
 */
static PSID boinc_admins_group(void) {
    static DWORD group[SECURITY_MAX_SID_SIZE / sizeof(DWORD)];
    char name[MAX_COMPUTERNAME_LENGTH + sizeof "\\boinc_admins"], domain[256];
    DWORD length = sizeof name, size = sizeof group, capacity = sizeof domain;
    SID_NAME_USE kind;
    /* Without the computer's name as a prefix, the look-up would query the whole domain. */
    if (!GetComputerNameA(name, &length)) return NULL;
    strcat(name, "\\boinc_admins");
    return LookupAccountNameA(NULL, name, group, &size, domain, &capacity, &kind) ? group : NULL;
}

/*
 * Administrators are trusted because they can write anywhere. The client is trusted because it
 * could replace this program.
 */
static bool is_trusted(PSID sid, PSID user) {
    PSID client = boinc_admins_group();
    if (client && EqualSid(sid, client)) return true;
    return EqualSid(sid, user) || IsWellKnownSid(sid, WinLocalSystemSid) ||
           IsWellKnownSid(sid, WinBuiltinAdministratorsSid) ||
           IsWellKnownSid(sid, WinCreatorOwnerRightsSid);
}

static bool only_trusted_write(PACL list, PSID user) {
    const DWORD writing = FILE_WRITE_DATA | FILE_APPEND_DATA | FILE_DELETE_CHILD | DELETE |
                          WRITE_DAC | WRITE_OWNER | GENERIC_WRITE | GENERIC_ALL;
    for (DWORD i = 0; list && i < list->AceCount; i++) {
        ACCESS_ALLOWED_ACE *entry;
        if (!GetAce(list, i, (void **)&entry)) return false;
        BYTE kind = entry->Header.AceType;
        if (kind == ACCESS_DENIED_ACE_TYPE || !(entry->Mask & writing)) continue;
        if (kind != ACCESS_ALLOWED_ACE_TYPE || !is_trusted(&entry->SidStart, user)) return false;
    }
    return list != NULL; /* without an access list, everybody has full access */
}

static void make_private(const char *path, PSID user) {
    char *name = NULL, rules[400];
    SECURITY_ATTRIBUTES own = {.nLength = sizeof own};
    if (!ConvertSidToStringSidA(user, &name)) return;
    /* Inherit no permissions. Give full access to this user, the system and administrators. */
    snprintf(rules, sizeof rules, "D:P(A;OICI;FA;;;%s)(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)", name);
    LocalFree(name);
    if (!ConvertStringSecurityDescriptorToSecurityDescriptorA(
            rules, SDDL_REVISION_1, &own.lpSecurityDescriptor, NULL)) return;
    CreateDirectoryA(path, &own);
    LocalFree(own.lpSecurityDescriptor);
}

/*
 * Give the client full access, because it deletes the folder along with the slot or project.
 * This also covers a folder that an older version of the app created.
 */
static void grant_client_access(const char *path, PACL list) {
    EXPLICIT_ACCESS_A right = {.grfAccessPermissions = FILE_ALL_ACCESS,
                               .grfAccessMode = GRANT_ACCESS,
                               .grfInheritance = SUB_CONTAINERS_AND_OBJECTS_INHERIT};
    PSID client = boinc_admins_group();
    PACL wider = NULL;
    if (!client) return;
    BuildTrusteeWithSidA(&right.Trustee, client);
    if (SetEntriesInAclA(1, &right, list, &wider) != ERROR_SUCCESS) return;
    SetNamedSecurityInfoA((char *)path, SE_FILE_OBJECT,
                          DACL_SECURITY_INFORMATION | PROTECTED_DACL_SECURITY_INFORMATION, NULL, NULL,
                          wider, NULL);
    LocalFree(wider);
}

bool folder_ensure_private(const char *path) {
    TOKEN_USER *user = current_user();
    if (!user) return false;
    make_private(path, user->User.Sid);
    DWORD attributes = GetFileAttributesA(path);
    bool folder = attributes != INVALID_FILE_ATTRIBUTES &&
                  (attributes & FILE_ATTRIBUTE_DIRECTORY) &&
                  !(attributes & FILE_ATTRIBUTE_REPARSE_POINT);
    PSID owner = NULL;
    PACL list = NULL;
    PSECURITY_DESCRIPTOR rules = NULL;
    const SECURITY_INFORMATION wanted = OWNER_SECURITY_INFORMATION | DACL_SECURITY_INFORMATION;
    bool is_private = folder &&
                      GetNamedSecurityInfoA(path, SE_FILE_OBJECT, wanted, &owner, NULL, &list, NULL,
                                            &rules) == ERROR_SUCCESS &&
                      is_trusted(owner, user->User.Sid) && only_trusted_write(list, user->User.Sid);
    if (is_private) grant_client_access(path, list);
    if (rules) LocalFree(rules);
    free(user);
    return is_private;
}

void folder_remove_old(const char *path, int days) {
    char name[1400];
    WIN32_FIND_DATAA found;
    FILETIME now;
    snprintf(name, sizeof name, "%s\\*", path);
    GetSystemTimeAsFileTime(&now);
    HANDLE search = FindFirstFileA(name, &found);
    if (search == INVALID_HANDLE_VALUE) return;
    do {
        if (found.dwFileAttributes & FILE_ATTRIBUTE_DIRECTORY) continue;
        if (seconds(now) - seconds(found.ftLastWriteTime) < days * 86400.0) continue;
        snprintf(name, sizeof name, "%s\\%s", path, found.cFileName);
        DeleteFileA(name);
    } while (FindNextFileA(search, &found));
    FindClose(search);
}

void *shared_memory_open(const char *file, const char *name, size_t size) {
    (void)file;
    char full[300];
    if (!*name) return NULL;
    snprintf(full, sizeof full, "Global\\shm_%s", name); /* used if the client is a service */
    HANDLE mapping = OpenFileMappingA(FILE_MAP_ALL_ACCESS, FALSE, full);
    if (!mapping) mapping = OpenFileMappingA(FILE_MAP_ALL_ACCESS, FALSE, full + strlen("Global\\"));
    return mapping ? MapViewOfFile(mapping, FILE_MAP_ALL_ACCESS, 0, 0, size) : NULL;
}
#endif
