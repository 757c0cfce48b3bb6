package io.vicinal.server.flight.call;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.arrow.ChunkedDictionary;
import io.vicinal.server.flight.call.InboundMessages.DictionaryUpdate;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.dictionary.Dictionary;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the dictionaries of a client's stream. Flight's reader loads a delta over the dictionary
 * that it extends, so whatever it has loaded is taken from it before it reads on. For one thread.
 */
final class StreamDictionaries implements DictionaryProvider, AutoCloseable {
  private final Map<Long, ChunkedDictionary> dictionaries = new HashMap<>();
  private final RequestMeter held = RequestMeter.current().part();

  /**
   * Takes what the reader has loaded for the present batch, and leaves it empty vectors.
   *
   * @param maxBytes of a dictionary that has deltas; a message limits any other
   */
  void update(MapDictionaryProvider loaded, Map<Long, DictionaryUpdate> updates, long maxBytes) {
    updates.forEach((id, update) -> {
      if (update == DictionaryUpdate.OVERWRITTEN) {
        throw refusal(ErrorCode.INVALID_ARGUMENT, "a dictionary delta with no batch before it");
      }
      Dictionary received = take(loaded, id);
      ChunkedDictionary earlier = dictionaries.get(id);
      if (earlier != null && update == DictionaryUpdate.DELTA) {
        earlier.append(received.getVector());
        if (earlier.bytes() > maxBytes) {
          throw refusal(
              ErrorCode.TOO_LARGE, "dictionary deltas of more than " + maxBytes + " bytes");
        }
        return;
      }
      dictionaries.put(id, new ChunkedDictionary(received));
      if (earlier != null) {
        earlier.close();
      }
    });
  }

  /** Charges those that it has, when the messages that brought them are charged no longer. */
  void charge() {
    held.clear();
    held.take(dictionaries.values().stream().mapToLong(ChunkedDictionary::bytes).sum());
  }

  @Override
  public @Nullable Dictionary lookup(long id) {
    return dictionaries.get(id);
  }

  @Override
  public Set<Long> getDictionaryIds() {
    return dictionaries.keySet();
  }

  @Override
  public void close() {
    dictionaries.values().forEach(ChunkedDictionary::close);
    dictionaries.clear();
  }

  private static Dictionary take(MapDictionaryProvider loaded, long id) {
    Dictionary received = loaded.lookup(id);
    FieldVector values = received.getVector();
    FieldVector empty = values.getField().createVector(values.getAllocator());
    loaded.put(new Dictionary(empty, received.getEncoding()));
    return received;
  }

  private static VicinalException refusal(ErrorCode code, String found) {
    return new VicinalException(
        code, found + "; expected whole dictionaries (in pyarrow: emit_dictionary_deltas=False)");
  }
}
