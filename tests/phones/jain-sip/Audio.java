import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** G.711 µ-law over RTP: plays a WAV file, sends telephone events and records the peer's audio. JAIN-SIP has no media of its own. */
final class Audio {
    static final int TELEPHONE_EVENT = 101;
    private static final int PCMU = 0;
    private static final int FRAME_SAMPLES = 160;
    private static final long FRAME_NANOS = 20_000_000;
    private static final int WAV_HEADER_OCTETS = 44;
    private static final int RTP_HEADER_OCTETS = 12;
    private static final int EVENT_PACKETS = 5;
    /** RFC 4733 §2.5.1.4: the last packet of an event is sent three times. */
    private static final int END_PACKETS = 3;
    private static final int PAUSE_FRAMES = 5;
    private static final int EVENT_VOLUME = 10;

    private final DatagramSocket socket;
    private final byte[] tone;
    private final OutputStream recording;
    private final Queue<Character> digits = new ConcurrentLinkedQueue<>();
    /** The peer's address; null while there is no call. */
    private volatile InetSocketAddress target;
    private volatile boolean isHeld;
    private short sequence;
    private int timestamp;

    Audio(InetSocketAddress address, Path play, Path record) throws IOException {
        socket = new DatagramSocket(address);
        byte[] file = Files.readAllBytes(play);
        var samples = ByteBuffer.wrap(file, WAV_HEADER_OCTETS, file.length - WAV_HEADER_OCTETS).order(ByteOrder.LITTLE_ENDIAN).asShortBuffer();
        tone = new byte[samples.remaining()];
        for (int at = 0; at < tone.length; at++) {
            tone[at] = encode(samples.get(at));
        }
        recording = Files.newOutputStream(record);
        recording.write(file, 0, WAV_HEADER_OCTETS);
        start(this::send);
        start(this::receive);
    }

    void setTarget(InetSocketAddress target) {
        this.target = target;
    }

    void setHeld(boolean isHeld) {
        this.isHeld = isHeld;
    }

    void dial(String digits) {
        digits.chars().forEach(digit -> this.digits.add((char) digit));
    }

    private interface Loop {
        void run() throws Exception;
    }

    private static void start(Loop loop) {
        var thread = new Thread(() -> {
            try {
                loop.run();
            } catch (Exception error) {
                System.out.println("error " + error);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private void send() throws Exception {
        for (int at = 0; ; at = (at + FRAME_SAMPLES) % tone.length) {
            Character digit = digits.poll();
            if (digit != null) {
                sendEvent("0123456789*#".indexOf(digit));
            }
            if (!isHeld) {
                sendPacket(false, PCMU, timestamp, Arrays.copyOfRange(tone, at, at + FRAME_SAMPLES));
            }
            awaitNextFrame();
        }
    }

    /** Sends one event as RFC 4733 §2.5.1 describes. Its packets share a timestamp. */
    private void sendEvent(int code) throws Exception {
        int begin = timestamp;
        for (int packet = 1; packet < EVENT_PACKETS + END_PACKETS; packet++) {
            int duration = Math.min(packet, EVENT_PACKETS) * FRAME_SAMPLES;
            int end = packet < EVENT_PACKETS ? 0 : 0x80;
            byte[] payload = {(byte) code, (byte) (end | EVENT_VOLUME), (byte) (duration >> 8), (byte) duration};
            sendPacket(packet == 1, TELEPHONE_EVENT, begin, payload);
            awaitNextFrame();
        }
        for (int frame = 0; frame < PAUSE_FRAMES; frame++) {
            awaitNextFrame();
        }
    }

    private long nextFrame = System.nanoTime();

    private void awaitNextFrame() throws InterruptedException {
        timestamp += FRAME_SAMPLES;
        nextFrame += FRAME_NANOS;
        Thread.sleep(Math.max(nextFrame - System.nanoTime(), 0) / 1_000_000);
    }

    private void sendPacket(boolean marker, int payloadType, int timestamp, byte[] payload) throws IOException {
        InetSocketAddress peer = target;
        if (peer == null) {
            return;
        }
        var packet = ByteBuffer.allocate(RTP_HEADER_OCTETS + payload.length);
        packet.put((byte) 0x80).put((byte) (payloadType | (marker ? 0x80 : 0))).putShort(sequence++).putInt(timestamp).putInt(1);
        packet.put(payload);
        socket.send(new DatagramPacket(packet.array(), packet.capacity(), peer));
    }

    private void receive() throws IOException {
        byte[] buffer = new byte[1500];
        while (true) {
            var packet = new DatagramPacket(buffer, buffer.length);
            socket.receive(packet);
            // Packets of the call before may still arrive.
            if (!packet.getSocketAddress().equals(target) || (buffer[1] & 0x7f) != PCMU) {
                continue;
            }
            var samples = ByteBuffer.allocate(2 * (packet.getLength() - RTP_HEADER_OCTETS)).order(ByteOrder.LITTLE_ENDIAN);
            for (int at = RTP_HEADER_OCTETS; at < packet.getLength(); at++) {
                samples.putShort(decode(buffer[at]));
            }
            recording.write(samples.array());
        }
    }

    private static byte encode(int sample) {
        int magnitude = Math.min(Math.abs(sample), 32635) + 132;
        int exponent = 24 - Integer.numberOfLeadingZeros(magnitude);
        return (byte) ~((sample < 0 ? 0x80 : 0) | exponent << 4 | magnitude >> exponent + 3 & 15);
    }

    private static short decode(byte octet) {
        int bits = ~octet;
        int magnitude = (((bits & 15) << 3) + 132 << (bits >> 4 & 7)) - 132;
        return (short) ((bits & 0x80) == 0 ? magnitude : -magnitude);
    }
}
