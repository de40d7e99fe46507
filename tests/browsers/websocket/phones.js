// Runs in a page: JsSIP and SIP.js behind one interface. The microphone is a tone, and calls are answered at once.
import JsSIP from "jssip";
import {Web} from "sip.js";

const audio = Object.assign(new Audio(), {autoplay: true});
const context = new AudioContext({sampleRate: 8000});
const analyser = new AnalyserNode(context, {fftSize: 1024});
let input;

class JsSipPhone {
  register({url, user, password}) {
    this.agent = new JsSIP.UA({sockets: [new JsSIP.WebSocketInterface(url)], uri: `sip:${user}@example.com`, password});
    this.agent.on("newRTCSession", ({session, originator}) => {
      this.session = session;
      session.on("confirmed", () => (audio.srcObject = new MediaStream([this.connection.getReceivers()[0].track])));
      if (originator === "remote") session.answer();
    });
    this.agent.on("registered", () => (this.isRegistered = true));
    this.agent.start();
  }
  get connection() {
    return this.session.connection;
  }
  get isTalking() {
    return this.session?.isEstablished();
  }
  call(number, options) {
    this.agent.call(number, options);
  }
  press(keys) {
    this.session.sendDTMF(keys, {transportType: "RFC2833", interToneGap: 100});
  }
  hold() {
    return new Promise((done) => this.session.hold({}, done));
  }
  resume() {
    return new Promise((done) => this.session.unhold({useUpdate: true}, done));
  }
  restartIce() {
    this.session.renegotiate({rtcOfferConstraints: {iceRestart: true}});
  }
  transfer(target) {
    this.session.refer(target).on("accepted", () => this.isTalking && this.hangUp());
  }
  hangUp() {
    this.session.terminate();
  }
}

class SipJsPhone {
  async register({url, user, password}) {
    this.user = new Web.SimpleUser(url, {
      aor: `sip:${user}@example.com`,
      media: {remote: {audio}},
      userAgentOptions: {
        authorizationPassword: password,
        logLevel: "error",
        // The default is a public STUN server.
        sessionDescriptionHandlerFactoryOptions: {peerConnectionConfiguration: {iceServers: []}},
      },
      delegate: {
        onRegistered: () => (this.isRegistered = true),
        onCallReceived: () => this.user.answer(),
        onCallHold: () => this.onHold(),
      },
    });
    await this.user.connect();
    await this.user.register();
  }
  get connection() {
    return this.user.session.sessionDescriptionHandler.peerConnection;
  }
  get isTalking() {
    return this.user.session?.state === "Established";
  }
  call(number, options) {
    return this.user.call(`sip:${number}@example.com`, options);
  }
  /** Sends INFO requests. */
  async press(keys) {
    for (const key of keys) await this.user.sendDTMF(key);
  }
  hold() {
    return new Promise((done) => {
      this.onHold = done;
      this.user.hold();
    });
  }
  resume() {
    return new Promise((done) => {
      this.onHold = done;
      this.user.unhold();
    });
  }
  restartIce() {
    this.user.session.invite({sessionDescriptionHandlerOptions: {offerOptions: {iceRestart: true}}});
  }
  hangUp() {
    return this.user.hangup();
  }
}

window.createPhone = (user, frequency) => {
  const tone = new OscillatorNode(context, {frequency});
  const quiet = tone.connect(new GainNode(context, {gain: 0.15}));
  tone.start();
  navigator.mediaDevices.getUserMedia = async () => quiet.connect(context.createMediaStreamDestination()).stream;
  window.phone = user === "jssip" ? new JsSipPhone() : new SipJsPhone();
};

/** The latest samples of the call. */
window.samples = () => {
  if (!phone.isTalking || !audio.srcObject?.active) return [];
  if (input?.mediaStream !== audio.srcObject) {
    input?.disconnect();
    input = context.createMediaStreamSource(audio.srcObject);
    input.connect(analyser);
  }
  const samples = new Float32Array(analyser.fftSize);
  analyser.getFloatTimeDomainData(samples);
  return [...samples];
};

/** The ID of the candidate pair on which media has arrived. */
window.mediaPath = async () => {
  const stats = await phone.connection.getStats();
  const pair = stats.get([...stats.values()].find(({type}) => type === "transport")?.selectedCandidatePairId);
  return pair?.packetsReceived > 10 && pair.id;
};
