import gov.nist.javax.sip.SipStackExt;
import gov.nist.javax.sip.clientauthutils.UserCredentials;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Scanner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sip.ClientTransaction;
import javax.sip.Dialog;
import javax.sip.DialogState;
import javax.sip.DialogTerminatedEvent;
import javax.sip.IOExceptionEvent;
import javax.sip.RequestEvent;
import javax.sip.ResponseEvent;
import javax.sip.ServerTransaction;
import javax.sip.SipFactory;
import javax.sip.SipListener;
import javax.sip.SipProvider;
import javax.sip.TimeoutEvent;
import javax.sip.TransactionTerminatedEvent;
import javax.sip.address.AddressFactory;
import javax.sip.header.CSeqHeader;
import javax.sip.header.HeaderFactory;
import javax.sip.header.ToHeader;
import javax.sip.message.Message;
import javax.sip.message.MessageFactory;
import javax.sip.message.Request;
import javax.sip.message.Response;

/** A phone with JAIN-SIP. ../README.md lists its commands. */
public final class Phone implements SipListener {
    private static final Pattern CONNECTION = Pattern.compile("(?m)^c=IN IP[46] (\\S+)");
    private static final Pattern AUDIO = Pattern.compile("(?m)^m=audio (\\d+)");
    private static final Pattern DIRECTION = Pattern.compile("(?m)^a=(sendrecv|sendonly|recvonly|inactive)\\s*$");
    private static final Pattern STATUS = Pattern.compile("SIP/2.0 (\\d+)");
    private static final Map<String, String> ANSWERED_DIRECTION = Map.of("sendonly", "recvonly", "recvonly", "sendonly");

    private final Map<String, String> options;
    private final Audio audio;
    private final AddressFactory addresses;
    private final HeaderFactory headers;
    private final MessageFactory messages;
    private final SipProvider provider;
    /** The latest call. */
    private Dialog dialog;
    /** The call whose peer requested the latest call by REFER, until the result has been reported to it. */
    private Dialog referrer;
    private int sessionVersion;
    /** The CSeq number of the INVITE that began the latest call. */
    private long firstSequence;

    private record Login(String getUserName, String getPassword, String getSipDomain) implements UserCredentials {}

    public static void main(String[] arguments) throws Exception {
        var options = new HashMap<>(Map.of("host", "127.0.0.1", "transport", "udp", "user", "jain-sip"));
        for (int at = 0; at + 1 < arguments.length; at += 2) {
            options.put(arguments[at].substring(2), arguments[at + 1]);
        }
        var phone = new Phone(options);
        System.out.println("ready");
        if (options.containsKey("registrar")) {
            phone.register();
        }
        var lines = new Scanner(System.in);
        while (lines.hasNextLine()) {
            String[] words = lines.nextLine().split(" ", 2);
            if (words[0].equals("quit")) {
                phone.quit();
            }
            try {
                phone.run(words[0], words.length > 1 ? words[1] : "");
            } catch (Exception error) {
                System.out.println("error " + words[0] + ": " + error);
            }
        }
        phone.quit();
    }

    private void quit() {
        try {
            if (dialog != null && dialog.getState() == DialogState.CONFIRMED) {
                run("hangup", "");
            }
        } catch (Exception error) {
            System.out.println("error quit: " + error);
        }
        System.exit(0);
    }

    private Phone(Map<String, String> options) throws Exception {
        this.options = options;
        String host = options.get("host");
        audio = new Audio(new InetSocketAddress(host, Integer.parseInt(options.get("rtp-port"))), Path.of(options.get("play")), Path.of(options.get("record")));
        var factory = SipFactory.getInstance();
        factory.setPathName("gov.nist");
        addresses = factory.createAddressFactory();
        headers = factory.createHeaderFactory();
        messages = factory.createMessageFactory();
        var properties = new Properties();
        properties.setProperty("javax.sip.STACK_NAME", "phone");
        var stack = factory.createSipStack(properties);
        provider = stack.createSipProvider(stack.createListeningPoint(host, Integer.parseInt(options.get("port")), options.get("transport")));
        provider.addSipListener(this);
    }

    private synchronized void run(String command, String value) throws Exception {
        switch (command) {
            case "call" -> call(value);
            case "digits" -> audio.dial(value);
            case "info-digits" -> {
                for (String digit : value.split("")) {
                    send(withBody(dialog.createRequest(Request.INFO), "application", "dtmf-relay", "Signal=" + digit + "\r\nDuration=160\r\n"));
                }
            }
            case "hold", "resume" -> {
                boolean isHeld = command.equals("hold");
                Request invite = dialog.createRequest(Request.INVITE);
                invite.addHeader(headers.createContactHeader(addresses.createAddress(uri())));
                send(withSession(invite, isHeld ? "sendonly" : "sendrecv"));
                audio.setHeld(isHeld);
            }
            case "transfer" -> {
                Request refer = dialog.createRequest(Request.REFER);
                refer.addHeader(headers.createHeader("Refer-To", "<" + value + ">"));
                refer.addHeader(headers.createContactHeader(addresses.createAddress(uri())));
                send(refer);
            }
            case "hangup" -> send(dialog.createRequest(Request.BYE));
            default -> throw new IllegalArgumentException("unknown command");
        }
    }

    private String host() {
        String host = options.get("host");
        return host.contains(":") ? "[" + host + "]" : host;
    }

    private String uri() {
        return "sip:" + options.get("user") + "@" + host() + ":" + options.get("port") + ";transport=" + options.get("transport");
    }

    private Request request(String method, String target, String to) throws Exception {
        var own = addresses.createAddress(uri());
        var via = headers.createViaHeader(options.get("host"), Integer.parseInt(options.get("port")), options.get("transport"), null);
        Request request = messages.createRequest(addresses.createAddress(target).getURI(), method, provider.getNewCallId(), headers.createCSeqHeader(1L, method),
            headers.createFromHeader(own, Long.toHexString(System.nanoTime())), headers.createToHeader(addresses.createAddress(to), null), List.of(via),
            headers.createMaxForwardsHeader(70));
        request.addHeader(headers.createContactHeader(own));
        return request;
    }

    private synchronized void register() throws Exception {
        String registrar = "sip:" + options.get("registrar") + ";transport=" + options.get("transport");
        begin(provider.getNewClientTransaction(request(Request.REGISTER, registrar, "sip:" + options.get("user") + "@" + host())));
    }

    private void call(String target) throws Exception {
        begin(provider.getNewClientTransaction(withSession(request(Request.INVITE, target, target), "sendrecv")));
    }

    /** Sends a request outside a dialog. */
    private void begin(ClientTransaction transaction) throws Exception {
        dialog = transaction.getDialog();
        firstSequence = ((CSeqHeader) transaction.getRequest().getHeader(CSeqHeader.NAME)).getSeqNumber();
        transaction.sendRequest();
    }

    private void send(Request request) throws Exception {
        dialog.sendRequest(provider.getNewClientTransaction(request));
    }

    private <M extends Message> M withBody(M message, String type, String subtype, String body) throws Exception {
        message.setContent(body.getBytes(StandardCharsets.UTF_8), headers.createContentTypeHeader(type, subtype));
        return message;
    }

    private <M extends Message> M withSession(M message, String direction) throws Exception {
        String address = (options.get("host").contains(":") ? "IP6 " : "IP4 ") + options.get("host");
        return withBody(message, "application", "sdp", String.join("\r\n", "v=0", "o=phone 1 " + ++sessionVersion + " IN " + address, "s=-", "c=IN " + address, "t=0 0",
            "m=audio " + options.get("rtp-port") + " RTP/AVP 0 " + Audio.TELEPHONE_EVENT, "a=rtpmap:0 PCMU/8000",
            "a=rtpmap:" + Audio.TELEPHONE_EVENT + " telephone-event/8000", "a=fmtp:" + Audio.TELEPHONE_EVENT + " 0-15", "a=" + direction, ""));
    }

    private static String body(Message message) {
        byte[] content = message.getRawContent();
        return content == null ? "" : new String(content, StandardCharsets.UTF_8);
    }

    private void sendAudioTo(String session) {
        Matcher connection = CONNECTION.matcher(session);
        Matcher media = AUDIO.matcher(session);
        if (connection.find() && media.find()) {
            audio.setTarget(new InetSocketAddress(connection.group(1), Integer.parseInt(media.group(1))));
        }
    }

    @Override
    public void processRequest(RequestEvent event) {
        try {
            answer(event);
        } catch (Exception error) {
            System.out.println("error " + event.getRequest().getMethod() + ": " + error);
        }
    }

    private synchronized void answer(RequestEvent event) throws Exception {
        Request request = event.getRequest();
        ServerTransaction transaction = event.getServerTransaction();
        if (request.getMethod().equals(Request.ACK)) {
            // An ACK also confirms the answer to a re-INVITE.
            if (event.getDialog() != dialog) {
                dialog = event.getDialog();
                System.out.println("established");
            }
            return;
        }
        if (transaction == null) {
            transaction = provider.getNewServerTransaction(request);
        }
        switch (request.getMethod()) {
            case Request.INVITE -> answerInvite(request, transaction);
            case Request.REFER -> {
                transaction.sendResponse(messages.createResponse(Response.ACCEPTED, request));
                referrer = event.getDialog();
                call(request.getHeader("Refer-To").toString().replaceFirst("^Refer-To: *", "").strip());
            }
            case Request.NOTIFY -> {
                transaction.sendResponse(messages.createResponse(Response.OK, request));
                Matcher status = STATUS.matcher(body(request));
                System.out.println("transferred " + (status.find() ? status.group(1) : ""));
            }
            case Request.BYE, Request.OPTIONS, Request.INFO -> transaction.sendResponse(messages.createResponse(Response.OK, request));
            default -> transaction.sendResponse(messages.createResponse(Response.METHOD_NOT_ALLOWED, request));
        }
        if (request.getMethod().equals(Request.BYE)) {
            System.out.println("ended 200");
        }
    }

    private void answerInvite(Request invite, ServerTransaction transaction) throws Exception {
        String offer = body(invite);
        Matcher found = DIRECTION.matcher(offer);
        String offered = found.find() ? found.group(1) : "sendrecv";
        Response response = messages.createResponse(Response.OK, invite);
        var to = (ToHeader) response.getHeader(ToHeader.NAME);
        if (to.getTag() == null) {
            to.setTag(Long.toHexString(System.nanoTime()));
        }
        response.addHeader(headers.createContactHeader(addresses.createAddress(uri())));
        sendAudioTo(offer);
        transaction.sendResponse(withSession(response, ANSWERED_DIRECTION.getOrDefault(offered, offered)));
    }

    @Override
    public void processResponse(ResponseEvent event) {
        try {
            take(event);
        } catch (Exception error) {
            System.out.println("error " + event.getResponse().getStatusCode() + ": " + error);
        }
    }

    private synchronized void take(ResponseEvent event) throws Exception {
        Response response = event.getResponse();
        var cseq = (CSeqHeader) response.getHeader(CSeqHeader.NAME);
        int status = response.getStatusCode();
        if (status < 200) {
            return;
        }
        var isChallenge = status == Response.UNAUTHORIZED || status == Response.PROXY_AUTHENTICATION_REQUIRED;
        if (isChallenge && cseq.getSeqNumber() == 1) {
            var login = new Login(options.get("user"), options.get("password"), host());
            var helper = ((SipStackExt) provider.getSipStack()).getAuthenticationHelper((transaction, realm) -> login, headers);
            begin(helper.handleChallenge(response, event.getClientTransaction(), provider, 0));
            return;
        }
        if (cseq.getMethod().equals(Request.REGISTER)) {
            System.out.println(status == Response.OK ? "registered" : "error register: " + status);
        }
        if (cseq.getMethod().equals(Request.BYE)) {
            System.out.println("ended " + status);
        }
        if (!cseq.getMethod().equals(Request.INVITE)) {
            return;
        }
        boolean isFirst = cseq.getSeqNumber() == firstSequence;
        if (status < 300) {
            event.getDialog().sendAck(event.getDialog().createAck(cseq.getSeqNumber()));
            sendAudioTo(body(response));
        }
        if (isFirst) {
            System.out.println((status < 300 ? "established " : "ended ") + status);
            notifyReferrer(status);
        }
    }

    /** Reports the result of a REFER to its sender (RFC 3515 §2.4.4). */
    private void notifyReferrer(int status) throws Exception {
        if (referrer == null) {
            return;
        }
        Request notify = referrer.createRequest(Request.NOTIFY);
        notify.addHeader(headers.createHeader("Event", "refer"));
        notify.addHeader(headers.createHeader("Subscription-State", "terminated;reason=noresource"));
        notify.addHeader(headers.createContactHeader(addresses.createAddress(uri())));
        referrer.sendRequest(provider.getNewClientTransaction(withBody(notify, "message", "sipfrag", "SIP/2.0 " + status + " Result\r\n")));
        referrer = null;
    }

    @Override
    public void processTimeout(TimeoutEvent event) {
        System.out.println("error timeout");
    }

    @Override
    public void processIOException(IOExceptionEvent event) {
        System.out.println("error cannot reach " + event.getHost() + ":" + event.getPort());
    }

    @Override
    public void processTransactionTerminated(TransactionTerminatedEvent event) {}

    @Override
    public void processDialogTerminated(DialogTerminatedEvent event) {}
}
