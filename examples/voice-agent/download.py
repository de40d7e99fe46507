"""Downloads the models into the cache of Hugging Face, which HF_HOME moves. Once they are there, it needs no network."""
import json
from dataclasses import dataclass
from pathlib import Path

import ml_dtypes  # noqa: F401 (teaches NumPy the bfloat16 of the weights)
import numpy as np
from ctranslate2.specs import Activation, TransformerDecoderModelSpec
from huggingface_hub import cached_assets_path, hf_hub_download
from safetensors.numpy import load_file
from tokenizers import Tokenizer


@dataclass(frozen=True)
class Model:
    """Some files of a repository on the hub, at one commit."""

    repository: str
    revision: str
    files: tuple[str, ...]

    def download(self):
        """Returns the local paths of the files, in their order."""
        return [hf_hub_download(self.repository, name, revision=self.revision) for name in self.files]


MOONSHINE = Model(
    "onnx-community/moonshine-base-ONNX",
    "b1e9b6aae3c3c7298f10c3798393fdf38e8fbbad",
    ("onnx/encoder_model.onnx", "onnx/decoder_model_merged.onnx", "tokenizer.json"),
)
SMOLLM = Model(
    "HuggingFaceTB/SmolLM2-360M-Instruct",
    "a10cc1512eabd3dde888204e902eca88bddb4951",
    ("config.json", "model.safetensors", "tokenizer.json"),
)
PIPER = Model(
    "rhasspy/piper-voices",
    "787e2bde51f316fdd6727dbe37b765f37c766413",
    ("en/en_US/ljspeech/medium/en_US-ljspeech-medium.onnx", "en/en_US/ljspeech/medium/en_US-ljspeech-medium.onnx.json"),
)


def quantize(model):
    """Returns a folder with a model of the Llama family in CTranslate2's format, with weights of 8 bits."""
    folder = cached_assets_path("tandem", model.repository, model.revision) / "int8"
    if folder.exists():
        return folder
    print(f"Converting {model.repository}")
    spec = read_llama(*model.download())
    spec.validate()
    spec.optimize(quantization="int8")
    # The folder gets its name last, so that an interrupted conversion is repeated.
    unfinished = folder.with_suffix(".unfinished")
    unfinished.mkdir(exist_ok=True)
    spec.save(str(unfinished))
    return unfinished.rename(folder)


def read_llama(config_file, weights_file, tokenizer_file):
    """Describes a model to CTranslate2. Its own converter needs PyTorch, which is several times larger than the models."""
    config = json.loads(Path(config_file).read_text())
    weights = load_file(weights_file)
    tokens = Tokenizer.from_file(tokenizer_file).compile().decode_tokens(range(config["vocab_size"]))

    def weight(name):
        return weights[f"model.{name}.weight"].astype(np.float32)

    spec = TransformerDecoderModelSpec.from_config(
        config["num_hidden_layers"],
        config["num_attention_heads"],
        num_heads_kv=config["num_key_value_heads"],
        activation=Activation.SWISH,
        ffn_glu=True,
        rms_norm=True,
        rotary_dim=0,
        rotary_interleave=False,
        rotary_base=config["rope_theta"],
    )
    spec.register_vocabulary(tokens)
    spec.config.bos_token = tokens[config["bos_token_id"]]
    spec.config.eos_token = tokens[config["eos_token_id"]]
    spec.config.unk_token = tokens[0]
    spec.config.layer_norm_epsilon = config["rms_norm_eps"]

    decoder = spec.decoder
    decoder.scale_embeddings = False
    decoder.embeddings.weight = weight("embed_tokens")
    decoder.projection.weight = decoder.embeddings.weight
    decoder.layer_norm.gamma = weight("norm")
    for index, layer in enumerate(decoder.layer):
        prefix = f"layers.{index}"
        attention = layer.self_attention
        attention.layer_norm.gamma = weight(f"{prefix}.input_layernorm")
        attention.linear[0].weight = np.concatenate([weight(f"{prefix}.self_attn.{part}_proj") for part in "qkv"])
        attention.linear[1].weight = weight(f"{prefix}.self_attn.o_proj")
        layer.ffn.layer_norm.gamma = weight(f"{prefix}.post_attention_layernorm")
        layer.ffn.linear_0.weight = weight(f"{prefix}.mlp.gate_proj")
        layer.ffn.linear_0_noact.weight = weight(f"{prefix}.mlp.up_proj")
        layer.ffn.linear_1.weight = weight(f"{prefix}.mlp.down_proj")
    return spec


if __name__ == "__main__":
    MOONSHINE.download()
    PIPER.download()
    quantize(SMOLLM)
