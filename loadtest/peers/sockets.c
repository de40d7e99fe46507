// Compares ways to return 500 streams of G.711 packets, without any RTP logic. Prints processor time per packet.
// cc -O2 -o target/sockets loadtest/peers/sockets.c -luring && target/sockets
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <liburing.h>
#include <netinet/udp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { STREAMS = 500, OCTETS = 172, BATCH = 512, RUN_MS = 1200, ROUNDS = 5 };
enum call { SENDTO, CONNECTED, MMSG, URING, GSO };
static const struct method { const char *name; int slot_ms, is_shared; enum call call; } METHODS[] = {
    {"echo loop", 0, 0, SENDTO},
    {"port per call, sendto", 5, 0, SENDTO},
    {"port per call, connected", 5, 0, CONNECTED},
    {"port per call, io_uring", 5, 0, URING},
    {"shared port, sendto", 5, 1, SENDTO},
    {"shared port, sendmmsg", 5, 1, MMSG},
    {"shared port, io_uring", 5, 1, URING},
    {"shared port, GSO", 5, 1, GSO},
};
enum { COUNT = sizeof METHODS / sizeof *METHODS };

static struct sockaddr_in ports[STREAMS], phones[STREAMS], sources[BATCH];
static int port_fds[STREAMS], phone_fds[STREAMS], fds[BATCH];
static char buffers[BATCH][OCTETS];
static struct iovec vectors[BATCH];
static struct mmsghdr messages[BATCH];
static struct epoll_event ready[BATCH];
static struct io_uring ring;

static long ns(clockid_t clock) {
    struct timespec time;
    clock_gettime(clock, &time);
    return time.tv_sec * 1000000000 + time.tv_nsec;
}

static void sleep_until(long due) {
    clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &(struct timespec){due / 1000000000, due % 1000000000}, NULL);
}

static int bound(struct sockaddr_in *address, int epoll) {
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);
    *address = (struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
    if (bind(fd, address, sizeof *address)) err(1, "bind");
    getsockname(fd, address, &(socklen_t){sizeof *address});
    setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &(int){4 << 20}, sizeof(int));
    epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &(struct epoll_event){EPOLLIN, {.fd = fd}});
    return fd;
}

static void generate(int epoll, int is_shared) {
    for (long step = 0, start = ns(CLOCK_MONOTONIC); step < RUN_MS; step++) {
        sleep_until(start + step * 1000000);
        for (int i = step % 20; i < STREAMS; i += 20)
            sendto(phone_fds[i], buffers[0], OCTETS, 0, &ports[is_shared ? 0 : i], sizeof *ports);
        for (int i = epoll_wait(epoll, ready, BATCH, 0); i-- > 0;) recv(ready[i].data.fd, buffers[0], OCTETS, 0);
    }
    _exit(0);
}

static void complete(int count) {
    io_uring_submit_and_wait(&ring, count);
    io_uring_cq_advance(&ring, count);
}

static int receive_all(struct method method, int epoll) {
    if (method.is_shared) return recvmmsg(port_fds[0], messages, BATCH, 0, NULL);
    int count = epoll_wait(epoll, ready, BATCH, method.slot_ms ? 0 : 5);
    for (int i = 0; i < count; i++) {
        fds[i] = ready[i].data.fd;
        if (method.call == URING) io_uring_prep_recvmsg(io_uring_get_sqe(&ring), fds[i], &messages[i].msg_hdr, 0);
        else recvfrom(fds[i], buffers[i], OCTETS, 0, &sources[i], &(socklen_t){sizeof *sources});
        if (!method.slot_ms) sendto(fds[i], buffers[i], OCTETS, 0, &sources[i], sizeof *sources);
    }
    if (method.call == URING) complete(count);
    return count;
}

static void send_all(enum call call, int count) {
    for (int i = 0; i < count; i++) {
        if (call == SENDTO) sendto(fds[i], buffers[i], OCTETS, 0, &sources[i], sizeof *sources);
        if (call == CONNECTED) send(fds[i], buffers[i], OCTETS, 0);
        if (call == URING) io_uring_prep_sendmsg(io_uring_get_sqe(&ring), fds[i], &messages[i].msg_hdr, 0);
    }
    if (call == URING) complete(count);
    // GSO joins packets for one destination only, and a slot has one packet for each.
    if (call == MMSG || call == GSO) sendmmsg(port_fds[0], messages, count, 0);
}

static double us_per_packet(struct method method) {
    int epoll = epoll_create1(0), phone_epoll = epoll_create1(0);
    for (int i = 0; i < STREAMS; i++) {
        port_fds[i] = bound(&ports[i], method.is_shared ? -1 : epoll);
        phone_fds[i] = bound(&phones[i], phone_epoll);
        if (method.call == CONNECTED) connect(port_fds[i], &phones[i], sizeof *phones);
    }
    if (method.call == GSO) setsockopt(port_fds[0], SOL_UDP, UDP_SEGMENT, &(int){OCTETS}, sizeof(int));
    for (int i = 0; i < BATCH; i++) {
        fds[i] = port_fds[0];
        vectors[i] = (struct iovec){buffers[i], OCTETS};
        messages[i].msg_hdr = (struct msghdr){&sources[i], sizeof *sources, &vectors[i], 1};
    }
    if (!fork()) generate(phone_epoll, method.is_shared);
    long packets = 0, due = ns(CLOCK_MONOTONIC), end = due + RUN_MS * 1000000L, before = ns(CLOCK_PROCESS_CPUTIME_ID);
    while (ns(CLOCK_MONOTONIC) < end) {
        if (method.slot_ms) sleep_until(due += method.slot_ms * 1000000);
        int count = receive_all(method, epoll);
        if (count <= 0) continue;
        if (method.slot_ms) send_all(method.call, count);
        packets += count;
    }
    long spent = ns(CLOCK_PROCESS_CPUTIME_ID) - before;
    wait(NULL);
    closefrom(epoll);
    return spent / 1000.0 / packets;
}

static int ascending(const void *one, const void *other) { return *(double *)one > *(double *)other ? 1 : -1; }

int main(void) {
    if (io_uring_queue_init(BATCH, &ring, IORING_SETUP_SINGLE_ISSUER | IORING_SETUP_DEFER_TASKRUN)) errx(1, "no io_uring");
    double us[COUNT][ROUNDS];
    for (int round = 0; round < ROUNDS; round++)
        for (int i = 0; i < COUNT; i++) us[i][round] = us_per_packet(METHODS[i]);
    for (int i = 0; i < COUNT; i++) {
        qsort(us[i], ROUNDS, sizeof(double), ascending);
        printf("| %s | %.2f | %.2f |\n", METHODS[i].name, us[i][ROUNDS / 2], us[i][ROUNDS / 2] / us[0][ROUNDS / 2]);
    }
}
