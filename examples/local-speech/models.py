"""Downloads models into the cache of Hugging Face, which HF_HOME moves. Once they are there, it needs no network."""
import json
import shutil
from pathlib import Path

import numpy as np
from ctranslate2.specs import WhisperSpec
from huggingface_hub import cached_assets_path, hf_hub_download
from safetensors.numpy import load_file

PIPER_REVISION = "787e2bde51f316fdd6727dbe37b765f37c766413"


def piper_files(voice):
    """Returns the paths of the model and the configuration of a voice such as `en_GB-cori-high`."""
    locale, speaker, quality = voice.split("-")
    stem = f"{locale.split('_')[0]}/{locale}/{speaker}/{quality}/{voice}"
    return [hf_hub_download("rhasspy/piper-voices", stem + ending, revision=PIPER_REVISION) for ending in (".onnx", ".onnx.json")]


def whisper_folder(size):
    """Returns a folder with OpenAI's model of this size in CTranslate2's format, with weights of 8 bits."""
    repository = f"openai/whisper-{size}"
    folder = cached_assets_path("tandem", repository) / "int8"
    if not folder.exists():
        print(f"Downloading and converting {repository}")
        # The folder gets its name last, so that an interrupted conversion is repeated.
        unfinished = folder.with_suffix(".unfinished")
        unfinished.mkdir(exist_ok=True)
        convert_whisper(repository, unfinished)
        unfinished.rename(folder)
    return folder


def convert_whisper(repository, folder):
    """CTranslate2's own converter needs PyTorch, which is several times larger than the models."""
    def read_json(name):
        return json.loads(Path(hf_hub_download(repository, name)).read_bytes())

    config = read_json("config.json")
    spec = WhisperSpec(config["encoder_layers"], config["encoder_attention_heads"], config["decoder_layers"], config["decoder_attention_heads"])
    Weights(hf_hub_download(repository, "model.safetensors")).fill(spec)

    generation = read_json("generation_config.json")
    spec.config.suppress_ids = generation["suppress_tokens"]
    spec.config.suppress_ids_begin = generation["begin_suppress_tokens"]
    spec.config.lang_ids = sorted(generation["lang_to_id"].values())

    tokenizer = read_json("tokenizer.json")
    ids = tokenizer["model"]["vocab"] | {token["content"]: token["id"] for token in tokenizer["added_tokens"]}
    spec.register_vocabulary(sorted(ids, key=ids.get))

    spec.validate()
    spec.optimize(quantization="int8")
    spec.save(str(folder))
    shutil.copyfile(hf_hub_download(repository, "tokenizer.json"), folder / "tokenizer.json")


class Weights:
    """Whisper's tensors, under the names that the library Transformers gives them."""

    def __init__(self, file):
        self._tensors = {name.removeprefix("model."): tensor for name, tensor in load_file(file).items()}

    def fill(self, spec):
        self._fill_stack(spec.encoder, "encoder")
        self._fill_linear(spec.encoder.conv1, "encoder.conv1")
        self._fill_linear(spec.encoder.conv2, "encoder.conv2")

        self._fill_stack(spec.decoder, "decoder")
        spec.decoder.embeddings.weight = self._tensors["decoder.embed_tokens.weight"]
        spec.decoder.projection.weight = spec.decoder.embeddings.weight
        for index, layer in enumerate(spec.decoder.layer):
            self._fill_attention(layer.attention, f"decoder.layers.{index}.encoder_attn", [["q"], ["k", "v"], ["out"]])

    def _fill_stack(self, stack, name):
        stack.position_encodings.encodings = self._tensors[f"{name}.embed_positions.weight"]
        self._fill_norm(stack.layer_norm, f"{name}.layer_norm")
        for index, layer in enumerate(stack.layer):
            prefix = f"{name}.layers.{index}"
            self._fill_attention(layer.self_attention, f"{prefix}.self_attn", [["q", "k", "v"], ["out"]])
            self._fill_norm(layer.ffn.layer_norm, f"{prefix}.final_layer_norm")
            self._fill_linear(layer.ffn.linear_0, f"{prefix}.fc1")
            self._fill_linear(layer.ffn.linear_1, f"{prefix}.fc2")

    def _fill_attention(self, attention, name, groups):
        """CTranslate2 joins the projections of each group into one matrix."""
        self._fill_norm(attention.layer_norm, f"{name}_layer_norm")
        for linear, group in zip(attention.linear, groups):
            self._fill_linear(linear, *(f"{name}.{part}_proj" for part in group))

    def _fill_linear(self, linear, *names):
        weights = [self._tensors[f"{name}.weight"] for name in names]
        linear.weight = np.concatenate(weights)
        # The projection of the keys has no bias.
        no_bias = np.zeros(len(weights[0]), np.float32)
        linear.bias = np.concatenate([self._tensors.get(f"{name}.bias", no_bias) for name in names])

    def _fill_norm(self, norm, name):
        norm.gamma = self._tensors[f"{name}.weight"]
        norm.beta = self._tensors[f"{name}.bias"]
