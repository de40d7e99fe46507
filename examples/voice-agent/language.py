"""A small language model, as a plugin of livekit-agents."""
import asyncio
import functools

import ctranslate2
from livekit.agents import DEFAULT_API_CONNECT_OPTIONS, llm, utils
from tokenizers import Tokenizer

from download import SMOLLM, quantize

# The model reads the whole prompt for each answer, so a longer memory delays it.
MAX_MESSAGES = 6
MAX_ANSWER_TOKENS = 60


class Chat:
    """A model that was trained on the prompt format ChatML."""

    def __init__(self, model):
        _, _, tokenizer_file = model.download()
        self._tokenizer = Tokenizer.from_file(tokenizer_file).compile()
        # More threads wait for each other whenever the browser or the node needs a core.
        self._generator = ctranslate2.Generator(str(quantize(model)), intra_threads=1)

    def answer(self, messages):
        """Yields the answer in pieces. The model stops when the generator is dropped."""
        turns = "".join(f"<|im_start|>{message.role}\n{message.text_content}<|im_end|>\n" for message in messages)
        prompt = self._tokenizer.tokenize(f"{turns}<|im_start|>assistant\n")
        decoder = self._tokenizer.decode_stream(skip_special_tokens=True)
        for step in self._generator.generate_tokens(prompt, max_length=MAX_ANSWER_TOKENS):
            # A token may end within a character.
            if text := decoder.step(step.token_id):
                yield text


class SmolLM(llm.LLM):
    """Answers from its instructions and the latest messages. It calls no tools."""

    @staticmethod
    @functools.cache
    def load():
        return Chat(SMOLLM)

    def chat(self, *, chat_ctx, conn_options=DEFAULT_API_CONNECT_OPTIONS, **_):
        return SmolLMStream(self, chat_ctx=chat_ctx, tools=[], conn_options=conn_options)


class SmolLMStream(llm.LLMStream):
    async def _run(self):
        messages = self.chat_ctx.copy().truncate(max_items=MAX_MESSAGES).messages()
        answer_id = utils.shortuuid()
        pieces = SmolLM.load().answer(messages)
        # The agent speaks the first sentence while the model writes the next one.
        while text := await asyncio.to_thread(next, pieces, None):
            delta = llm.ChoiceDelta(role="assistant", content=text)
            self._event_ch.send_nowait(llm.ChatChunk(id=answer_id, delta=delta))
