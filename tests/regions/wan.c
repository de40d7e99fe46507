// Carries IPv4 packets between the tun devices of test hosts, with a delay, jitter and loss for each direction of each pair.
//
// Usage: wan TABLE HOST:FD...
//
// The last octet of a packet's destination is the number of its host. TABLE is a file with `struct link[HOSTS][HOSTS]`, by
// sender and receiver. network.py maps it too, to change the links and to read their counters.
#define _GNU_SOURCE
#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

enum {
    HOSTS = 64,
    MAX_QUEUED = 1 << 17,
    // One busy sender must not delay the packets that are due.
    MAX_READS_IN_A_ROW = 64,
    // Packets that are due within this time leave together, which saves wake-ups.
    EARLY_NS = 300000,
    SECOND_NS = 1000000000,
    IP_HEADER_BYTES = 20,
    IP_PROTOCOL_OFFSET = 9,
    UDP = 17,
    // The key of the timer in epoll. The key of a tun device is the number of its host.
    TIMER = HOSTS,
};

// One direction between two hosts. `Link` in network.py has the same fields.
struct link {
    uint64_t delay_us;
    uint64_t jitter_us;
    uint64_t loss_ppm;
    // The bytes that the link has carried, with IP headers and without dropped packets.
    uint64_t bytes;
    // The link drops every packet once `bytes` has reached this limit.
    uint64_t max_bytes;
    uint64_t last_due_ns;
    // The UDP packets that the link has carried: SIP and audio. Nodes exchange everything else over TCP.
    uint64_t udp_packets;
    // Unless this is 0, the destination is a floating address, and its packets take the link to this host.
    uint64_t holder;
};

struct packet {
    uint64_t due_ns;
    int receiver;
    int length;
    unsigned char data[];
};

static struct link (*links)[HOSTS];
static int tuns[HOSTS];
// A binary heap, with the packet that is due first at its root.
static struct packet *heap[MAX_QUEUED];
static int queued;

static void fail(const char *step) {
    perror(step);
    exit(1);
}

static uint64_t now_ns(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (uint64_t)time.tv_sec * SECOND_NS + time.tv_nsec;
}

static void push(struct packet *packet) {
    int at = queued++;
    while (at > 0) {
        int parent = (at - 1) / 2;
        if (heap[parent]->due_ns <= packet->due_ns) break;
        heap[at] = heap[parent];
        at = parent;
    }
    heap[at] = packet;
}

static struct packet *pop(void) {
    struct packet *first = heap[0];
    struct packet *last = heap[--queued];
    int at = 0;
    while (2 * at + 1 < queued) {
        int child = 2 * at + 1;
        if (child + 1 < queued && heap[child + 1]->due_ns < heap[child]->due_ns) child++;
        if (heap[child]->due_ns >= last->due_ns) break;
        heap[at] = heap[child];
        at = child;
    }
    heap[at] = last;
    return first;
}

// Queues a packet until its delay has passed, or drops it.
static void carry(int sender, const unsigned char *data, int length) {
    if (length < IP_HEADER_BYTES || data[0] >> 4 != 4) return;
    int receiver = data[IP_HEADER_BYTES - 1];
    if (receiver >= HOSTS) return;
    int holder = links[sender][receiver].holder;
    if (holder) receiver = holder;
    if (!tuns[receiver]) return;

    struct link *link = &links[sender][receiver];
    if (link->bytes >= link->max_bytes || queued == MAX_QUEUED) return;
    if ((uint64_t)(random() % 1000000) < link->loss_ppm) return;
    link->bytes += length;
    if (data[IP_PROTOCOL_OFFSET] == UDP) link->udp_packets++;

    uint64_t delay_us = link->delay_us + random() % (link->jitter_us + 1);
    uint64_t due_ns = now_ns() + 1000 * delay_us;
    // Jitter must not reorder packets, because TCP would take that for loss.
    if (due_ns <= link->last_due_ns) due_ns = link->last_due_ns + 1;
    link->last_due_ns = due_ns;

    struct packet *packet = malloc(sizeof *packet + length);
    if (!packet) fail("malloc");
    packet->due_ns = due_ns;
    packet->receiver = receiver;
    packet->length = length;
    memcpy(packet->data, data, length);
    push(packet);
}

static void receive(int sender) {
    unsigned char data[2048];
    for (int count = 0; count < MAX_READS_IN_A_ROW; count++) {
        int length = read(tuns[sender], data, sizeof data);
        if (length <= 0) return;
        carry(sender, data, length);
    }
}

static void deliver_due_packets(void) {
    while (queued && heap[0]->due_ns <= now_ns() + EARLY_NS) {
        struct packet *packet = pop();
        if (write(tuns[packet->receiver], packet->data, packet->length) < 0) {
            // The packet is lost, as on a full link.
        }
        free(packet);
    }
}

static void watch(int epoll, int descriptor, uint32_t key) {
    struct epoll_event event = {.events = EPOLLIN, .data.u32 = key};
    if (epoll_ctl(epoll, EPOLL_CTL_ADD, descriptor, &event) < 0) fail("epoll_ctl");
}

int main(int count, char **arguments) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    int table = open(arguments[1], O_RDWR);
    links = mmap(NULL, sizeof(struct link) * HOSTS * HOSTS, PROT_READ | PROT_WRITE, MAP_SHARED, table, 0);
    if (links == MAP_FAILED) fail(arguments[1]);

    int epoll = epoll_create1(0);
    int timer = timerfd_create(CLOCK_MONOTONIC, 0);
    watch(epoll, timer, TIMER);
    for (int index = 2; index < count; index++) {
        int host, tun;
        if (sscanf(arguments[index], "%d:%d", &host, &tun) != 2 || host >= HOSTS) fail(arguments[index]);
        tuns[host] = tun;
        watch(epoll, tun, host);
    }

    uint64_t armed_ns = 0;
    for (;;) {
        struct epoll_event events[HOSTS];
        int ready = epoll_wait(epoll, events, HOSTS, -1);
        for (int index = 0; index < ready; index++) {
            if (events[index].data.u32 != TIMER) receive(events[index].data.u32);
        }
        deliver_due_packets();

        // Setting the timer also clears its expiry, so it is never read. The time 0 stops it.
        uint64_t due_ns = queued ? heap[0]->due_ns : 0;
        if (due_ns == armed_ns) continue;
        struct itimerspec setting = {.it_value = {due_ns / SECOND_NS, due_ns % SECOND_NS}};
        timerfd_settime(timer, TFD_TIMER_ABSTIME, &setting, NULL);
        armed_ns = due_ns;
    }
}
