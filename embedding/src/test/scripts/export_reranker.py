"""Exports a published cross-encoder to ONNX, with the scores that sentence-transformers gives.

Usage: export_reranker.py FOLDER. Needs sentence-transformers and onnx, and downloads 90 MB.
"""

import json
import shutil
import sys
from pathlib import Path

import torch
from export_models import TEXTS, published
from sentence_transformers import CrossEncoder

QUERIES = ["What is the man doing?", " Zürich 東京 ", " ".join(f"why{n}" for n in range(300))]


class Graph(torch.nn.Module):
    """A model with the tensors of its tokenizer as arguments."""

    def __init__(self, model, inputs):
        super().__init__()
        self.model, self.inputs = model, inputs

    def forward(self, *tensors):
        return self.model(**dict(zip(self.inputs, tensors, strict=True))).logits


def write_reference(folder):
    model = CrossEncoder(str(folder), device="cpu")
    scores = [[float(model.predict((query, text))) for text in TEXTS] for query in QUERIES]
    reference = {"queries": QUERIES, "texts": TEXTS, "scores": scores}
    (folder / "reference.json").write_text(json.dumps(reference))
    return model


def export(model, folder):
    sample = model.tokenizer(TEXTS[:3], TEXTS[3:6], padding=True, return_tensors="pt")
    inputs = list(sample)
    axes = {each: {0: "pairs", 1: "tokens"} for each in inputs}
    (folder / "onnx").mkdir()
    torch.onnx.export(
        Graph(model.model, inputs).eval(),
        tuple(sample.values()),
        folder / "onnx/model.onnx",
        input_names=inputs,
        output_names=["logits"],
        dynamic_axes={**axes, "logits": {0: "pairs"}},
        dynamo=False,
    )


def main(root):
    folder = published("cross-encoder/ms-marco-MiniLM-L6-v2", root / "ms-marco")
    export(write_reference(folder), folder)

    saved = root / "short-sigmoid"
    model = CrossEncoder(str(folder), max_length=32, activation_fn=torch.nn.Sigmoid(), device="cpu")
    model.save_pretrained(str(saved), create_model_card=False)
    shutil.copytree(folder / "onnx", saved / "onnx")
    write_reference(saved)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
