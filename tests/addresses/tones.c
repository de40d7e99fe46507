// Sends a tone in many calls, and notes when its echo arrives. Python would need more than a core for a thousand calls.
//
// `bench` loads this file as a library, and runs `exchange_tones` in a thread.
#include <arpa/inet.h>
#include <stdbool.h>
#include <stdint.h>
#include <time.h>

enum {
    SAMPLES = 160,
    // The calls take turns in the slots of a packet's 20 ms, so that the gateway gets no bursts.
    SLOTS = 10,
    SLOT_NS = 2000000,
    SECOND_NS = 1000000000,
    // µ-law codes. Without the sign, 0x7F is silence and 0 the loudest.
    SIGN = 0x80,
    TONE_LEVEL = 0x20,
    MIN_ECHO_LEVEL = 0x50,
    TONE_PERIOD = 20,
};

// `Call` in `bench` has the same fields.
struct call {
    // The time of the first echo with the present SSRC. Each gateway has its own SSRC.
    uint64_t first_echo_ns;
    uint64_t echoes;
    uint32_t echo_ssrc;
    int socket;
    uint32_t ip;
    // 0 until the call is answered.
    uint16_t port;
};

struct packet {
    uint8_t version;
    uint8_t payload_type;
    uint16_t sequence;
    uint32_t timestamp;
    uint32_t ssrc;
    uint8_t samples[SAMPLES];
};

static uint64_t now_ns(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (uint64_t)time.tv_sec * SECOND_NS + time.tv_nsec;
}

static void receive(struct call *call) {
    struct packet packet;
    while (recv(call->socket, &packet, sizeof packet, MSG_DONTWAIT) == sizeof packet) {
        bool is_pcmu = (packet.payload_type & 0x7F) == 0;
        if (!is_pcmu || (packet.samples[SAMPLES / 2] & ~SIGN) > MIN_ECHO_LEVEL) continue;
        if (packet.ssrc != call->echo_ssrc) call->first_echo_ns = now_ns();
        call->echo_ssrc = packet.ssrc;
        call->echoes++;
    }
}

void exchange_tones(struct call *calls, int count, const volatile bool *is_running) {
    struct packet packet = {.version = 0x80};
    for (int index = 0; index < SAMPLES; index++) {
        packet.samples[index] = TONE_LEVEL | (index % TONE_PERIOD < TONE_PERIOD / 2 ? SIGN : 0);
    }
    uint64_t due_ns = now_ns();
    for (uint32_t slot = 0; *is_running; slot++) {
        packet.sequence = htons(slot / SLOTS);
        packet.timestamp = htonl(slot / SLOTS * SAMPLES);
        for (int index = slot % SLOTS; index < count; index += SLOTS) {
            struct call *call = &calls[index];
            if (!call->port) continue;
            struct sockaddr_in gateway = {.sin_family = AF_INET, .sin_port = htons(call->port), .sin_addr = {htonl(call->ip)}};
            packet.ssrc = htonl(index + 1);
            sendto(call->socket, &packet, sizeof packet, MSG_DONTWAIT, (struct sockaddr *)&gateway, sizeof gateway);
            receive(call);
        }
        due_ns += SLOT_NS;
        clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &(struct timespec){due_ns / SECOND_NS, due_ns % SECOND_NS}, NULL);
    }
}
