/* Preloaded into User-Mode Linux 6.1, whose buffer for the registers of a process ends before the tiles of Intel's AMX. The host reads out
   a first part of that state, but sets only a whole one. Guests never use the tiles, so zeros are right for the rest. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <elf.h>
#include <linux/ptrace.h>
#include <stdint.h>
#include <string.h>
#include <sys/types.h>
#include <sys/uio.h>

/* The guest has one processor and small stacks, so one static buffer serves all calls. */
static char whole[1 << 16];
static size_t whole_bytes;
static long (*host_ptrace)(int, pid_t, void *, void *);

__attribute__((constructor)) static void find_host_ptrace(void) { host_ptrace = dlsym(RTLD_NEXT, "ptrace"); }

long ptrace(int request, pid_t pid, void *kind, void *data)
{
    if (request != PTRACE_SETREGSET || (uintptr_t)kind != NT_X86_XSTATE) return host_ptrace(request, pid, kind, data);

    if (whole_bytes == 0) {
        struct iovec probe = {whole, sizeof whole};
        if (host_ptrace(PTRACE_GETREGSET, pid, kind, &probe) != 0) return -1;
        whole_bytes = probe.iov_len;
        memset(whole, 0, whole_bytes);
    }

    const struct iovec *given = data;
    if (given->iov_len >= whole_bytes) return host_ptrace(request, pid, kind, data);

    memcpy(whole, given->iov_base, given->iov_len);
    return host_ptrace(request, pid, kind, &(struct iovec){whole, whole_bytes});
}
