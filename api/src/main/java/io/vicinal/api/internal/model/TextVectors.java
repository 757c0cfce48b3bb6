package io.vicinal.api.internal.model;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Holds what a model has made of texts: a vector, or the reason why its endpoint refuses the text.
 * Writers use it to find the record of a refused text, and to keep the other vectors. For one
 * thread.
 */
public final class TextVectors {
  /** Ends a call of a model of which some texts are refused, and carries the other vectors. */
  private static final class Refused extends VicinalException {
    private static final long serialVersionUID = 1L;

    private final transient TextVectors result;

    Refused(String reason, TextVectors result) {
      super(ErrorCode.INVALID_ARGUMENT, reason);
      this.result = result;
    }
  }

  private final Map<String, float[]> vectors = new HashMap<>();
  private final Map<String, String> refusals = new LinkedHashMap<>();

  /** Calls a model once. A refused text is part of the result; every other error is thrown. */
  public static TextVectors of(List<String> texts, Function<List<String>, List<float[]>> model) {
    try {
      List<float[]> embedded = model.apply(texts);
      TextVectors result = new TextVectors();
      for (int i = 0; i < texts.size(); i++) {
        result.put(texts.get(i), embedded.get(i));
      }
      return result;
    } catch (Refused e) {
      return e.result;
    }
  }

  /** Notes the vector of a text. */
  public void put(String text, float[] vector) {
    vectors.put(text, vector);
  }

  /** Notes why a text is refused. */
  public void refuse(String text, String reason) {
    refusals.put(text, reason);
  }

  /** Takes the results of another call. */
  public void addAll(TextVectors other) {
    vectors.putAll(other.vectors);
    refusals.putAll(other.refusals);
  }

  /** The vectors by their texts. */
  public Map<String, float[]> vectors() {
    return Collections.unmodifiableMap(vectors);
  }

  /** The reasons by the refused texts. */
  public Map<String, String> refusals() {
    return Collections.unmodifiableMap(refusals);
  }

  /**
   * The vectors of texts in their order, as a model returns them.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if any text was refused. {@link
   *     #of} turns that error back into this result
   */
  public List<float[]> inOrder(List<String> texts) {
    if (!refusals.isEmpty()) {
      throw new Refused(refusals.values().iterator().next(), this);
    }
    return texts.stream().map(text -> Objects.requireNonNull(vectors.get(text))).toList();
  }

  /**
   * The error of a record, if one of its texts was refused.
   *
   * @param owner names the record, as in {@code document m-7}
   */
  public Optional<VicinalException> refusal(String owner, Collection<String> texts) {
    return texts.stream()
        .filter(refusals::containsKey)
        .findFirst()
        .map(text ->
            new VicinalException(ErrorCode.INVALID_RECORD, owner + ": " + refusals.get(text)));
  }
}
