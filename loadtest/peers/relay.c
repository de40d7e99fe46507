// The floor for a forwarded packet: one thread that only receives and sends, with a port for each call, and no RTP logic.
// Like Tandem, it wakes every 5 ms. `relay FIRST_PORT CALLS` connects the callers of each two neighbouring ports.
#include <arpa/inet.h>
#include <err.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <time.h>

enum { MAX_CALLS = 5000, MAX_OCTETS = 1500, SLOT_NS = 5000000, SECOND_NS = 1000000000 };

static int sockets[MAX_CALLS];
static struct sockaddr_in callers[MAX_CALLS];
static struct epoll_event ready[MAX_CALLS];

static void forward(int call) {
    char packet[MAX_OCTETS];
    int partner = call ^ 1;
    ssize_t length = recvfrom(sockets[call], packet, sizeof packet, 0, (struct sockaddr *)&callers[call], &(socklen_t){sizeof *callers});
    // A caller's address is known from its first packet on.
    if (length > 0 && callers[partner].sin_port)
        sendto(sockets[partner], packet, length, 0, (struct sockaddr *)&callers[partner], sizeof *callers);
}

int main(int count, char **arguments) {
    int calls = count == 3 ? atoi(arguments[2]) : 0;
    if (calls < 2 || calls > MAX_CALLS) errx(2, "usage: relay FIRST_PORT CALLS, with 2 to %d calls", MAX_CALLS);
    int epoll = epoll_create1(0);
    for (int call = 0; call < calls; call++) {
        struct sockaddr_in address = {AF_INET, htons(atoi(arguments[1]) + call), {htonl(INADDR_LOOPBACK)}};
        sockets[call] = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);
        if (bind(sockets[call], (struct sockaddr *)&address, sizeof address)) err(1, "bind");
        epoll_ctl(epoll, EPOLL_CTL_ADD, sockets[call], &(struct epoll_event){EPOLLIN, {.u32 = call}});
    }
    struct timespec due;
    clock_gettime(CLOCK_MONOTONIC, &due);
    for (;;) {
        long next = due.tv_nsec + SLOT_NS;
        due = (struct timespec){due.tv_sec + next / SECOND_NS, next % SECOND_NS};
        clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &due, NULL);
        for (int index = epoll_wait(epoll, ready, MAX_CALLS, 0); index-- > 0;) forward(ready[index].data.u32);
    }
}
