// A bot with the unmodified Twilio transport of OpenAI's Agents SDK. Reads PORT and MODEL_URL, and runs until it is killed.
import {TwilioRealtimeTransportLayer} from "@openai/agents-extensions";
import {RealtimeAgent, RealtimeSession} from "@openai/agents/realtime";
import {WebSocketServer} from "ws";

const server = new WebSocketServer({host: "127.0.0.1", port: Number(process.env.PORT)}, () => console.log("listening"));
server.on("connection", async (twilioWebSocket) => {
  const transport = new TwilioRealtimeTransportLayer({twilioWebSocket});
  const session = new RealtimeSession(new RealtimeAgent({name: "storyteller"}), {transport, tracingDisabled: true});
  session.on("error", ({error}) => console.error(error));
  await session.connect({apiKey: "unused", url: process.env.MODEL_URL});
});
