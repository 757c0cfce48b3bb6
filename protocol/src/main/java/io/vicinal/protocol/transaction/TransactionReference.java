package io.vicinal.protocol.transaction;

import io.vicinal.api.TransactionId;
import io.vicinal.protocol.json.Required;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of a writer: {@code {"writer": "loader", "number": 17}}.
 *
 * @param writer its id
 * @param number of the transaction; 0 in the answer about a writer that has committed none
 * @param properties that it commits with; older nodes refuse the key
 */
public record TransactionReference(
    String writer, Long number, @Nullable Map<String, String> properties) {
  /** Refuses a JSON object that lacks one of the two. */
  public TransactionReference {
    writer = Required.present(writer, "writer");
    number = Required.present(number, "number");
  }

  /** A transaction without properties. */
  public TransactionReference(String writer, Long number) {
    this(writer, number, null);
  }

  /** The JSON form of a transaction. */
  public static TransactionReference of(TransactionId transaction) {
    return new TransactionReference(
        transaction.writer(),
        transaction.number(),
        transaction.properties().isEmpty() ? null : transaction.properties());
  }

  /** The transaction, if there can be such a one. */
  public TransactionId toId() {
    return new TransactionId(writer, number, properties == null ? Map.of() : properties);
  }
}
