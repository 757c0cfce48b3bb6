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
public record TransactionDocument(
    String writer, Long number, @Nullable Map<String, String> properties) {
  /** Refuses a document that lacks one of the two. */
  public TransactionDocument {
    writer = Required.present(writer, "writer");
    number = Required.present(number, "number");
  }

  /** A transaction without properties. */
  public TransactionDocument(String writer, Long number) {
    this(writer, number, null);
  }

  /** The document of a transaction. */
  public static TransactionDocument of(TransactionId transaction) {
    return new TransactionDocument(
        transaction.writer(),
        transaction.number(),
        transaction.properties().isEmpty() ? null : transaction.properties());
  }

  /** The transaction, if there can be such a one. */
  public TransactionId toId() {
    return new TransactionId(writer, number, properties == null ? Map.of() : properties);
  }
}
