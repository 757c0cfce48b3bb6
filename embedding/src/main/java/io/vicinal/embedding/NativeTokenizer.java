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
    // With half a surrogate pair in it, the binding would garble the whole pairs as well.
    byte[] wellFormed = text.getBytes(StandardCharsets.UTF_8);
    long encoding = library.encode(handle, new String(wellFormed, StandardCharsets.UTF_8), true);
    try {
      int[] ids = Arrays.stream(library.getTokenIds(encoding)).mapToInt(Math::toIntExact).toArray();
      return new Tokens(ids, library.getOverflowCount(encoding) > 0);
    } finally {
      library.deleteEncoding(encoding);
    }
  }

  @Override
  public void close() {
    library.deleteTokenizer(handle);
  }
}
