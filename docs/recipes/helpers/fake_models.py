"""Fake models for livekit-agents, so that SIPp's noise can request and accept the transfer in docs/recipes/warm-transfer.md."""

from livekit.agents import DEFAULT_API_CONNECT_OPTIONS, AgentSession, llm, stt

NOISE_LEVEL = 1000
UTTERANCE_SECONDS = 1


def fake_session():
    # The defaults for turns and interruptions may use LiveKit Cloud.
    turn_handling = {"turn_detection": "stt", "interruption": {"mode": "vad"}}
    return AgentSession(stt=FakeSTT(), llm=FakeLLM(), vad=None, turn_handling=turn_handling)


class FakeSTT(stt.STT):
    """Hears "Yes, please" in the first second of each phone's noise."""

    def __init__(self):
        super().__init__(capabilities=stt.STTCapabilities(streaming=True, interim_results=False))

    async def _recognize_impl(self, buffer, **options):
        raise NotImplementedError

    def stream(self, **options):
        return Transcript(stt=self, conn_options=DEFAULT_API_CONNECT_OPTIONS)


class Transcript(stt.RecognizeStream):
    async def _run(self):
        seconds = 0
        async for frame in self._input_ch:
            if seconds < UTTERANCE_SECONDS and max(map(abs, frame.data)) > NOISE_LEVEL:
                seconds += frame.duration
                if seconds >= UTTERANCE_SECONDS:
                    words = [stt.SpeechData(language="en", text="Yes, please.")]
                    self._event_ch.send_nowait(stt.SpeechEvent(stt.SpeechEventType.FINAL_TRANSCRIPT, alternatives=words))
                    self._event_ch.send_nowait(stt.SpeechEvent(stt.SpeechEventType.END_OF_SPEECH))


class FakeLLM(llm.LLM):
    """Replies to the caller, and then to the colleague, by calling a tool."""

    def chat(self, *, chat_ctx, tools, **options):
        return Reply(self, chat_ctx=chat_ctx, tools=tools, conn_options=DEFAULT_API_CONNECT_OPTIONS)


class Reply(llm.LLMStream):
    async def _run(self):
        if any(item.type == "function_call_output" for item in self.chat_ctx.items):
            return
        is_briefing = any(tool.id == "connect_to_caller" for tool in self.tools)
        name = "connect_to_caller" if is_briefing else "transfer_to_person"
        call = llm.FunctionToolCall(name=name, arguments="{}", call_id=name)
        self._event_ch.send_nowait(llm.ChatChunk(id=name, delta=llm.ChoiceDelta(role="assistant", tool_calls=[call])))
