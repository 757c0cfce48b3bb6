package io.vicinal.embedding;

import ai.djl.huggingface.tokenizers.jni.TokenizersLibrary;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.embedding.jni.TokenizersBinding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Runs a {@code tokenizer.json} on Hugging Face's own implementation: WordPiece, Unigram or BPE,
 * with the normalizers and markers that the file names.
 */
final class NativeTokenizer implements Tokenizer {
  private final TokenizersLibrary library;
  private final long handle;

  private NativeTokenizer(TokenizersLibrary library, long handle) {
    this.library = library;
    this.handle = handle;
  }

  static NativeTokenizer open(Path file, int maxTokens) {
    TokenizersLibrary library = library();
    long handle;
    try {
      handle = library.createTokenizerFromString(Files.readString(file));
    } catch (IOException | RuntimeException e) {
      throw ModelParts.refused(
          file.toString(), "the tokenizer is damaged or not supported: " + e.getMessage(), e);
    }
    // The file has the padding and the length of its last use, which the model overrides.
    library.disablePadding(handle);
    library.setTruncation(handle, maxTokens, "LONGEST_FIRST", 0);
    return new NativeTokenizer(library, handle);
  }

  private static TokenizersLibrary library() {
    try {
      return TokenizersBinding.load();
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          ("the tokenizers' native library: expected the jar ai.djl.huggingface:tokenizers, Linux"
                  + " with glibc 2.34, macOS on ARM or Windows, and a writable java.io.tmpdir"
                  + " that allows execution; found %s")
              .formatted(e),
          e);
    }
  }

  @Override
  public Tokens tokens(String text) {
    long encoding = library.encode(handle, wellFormed(text), true);
    try {
      return new Tokens(ids(encoding), library.getOverflowCount(encoding) > 0);
    } finally {
      library.deleteEncoding(encoding);
    }
  }

  /** The tokens of two texts together. If they are too many, the longer text loses its end. */
  OnnxGraph.Row pair(String first, String second) {
    long encoding = library.encodeDual(handle, wellFormed(first), wellFormed(second), true);
    try {
      long ofFirst =
          Arrays.stream(library.getTypeIds(encoding)).takeWhile(type -> type == 0).count();
      return new OnnxGraph.Row(ids(encoding), (int) ofFirst);
    } finally {
      library.deleteEncoding(encoding);
    }
  }

  private int[] ids(long encoding) {
    return Arrays.stream(library.getTokenIds(encoding)).mapToInt(Math::toIntExact).toArray();
  }

  /** With half a surrogate pair in a text, the binding would garble the whole pairs as well. */
  private static String wellFormed(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    library.deleteTokenizer(handle);
  }
}
