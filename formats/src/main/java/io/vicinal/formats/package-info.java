/**
 * Messages of a topic as changes of a collection, for all that read Kafka: Flink, the command line
 * and Kafka Connect. Start at {@link io.vicinal.formats.MessageFormat}.
 *
 * <pre>
 *   bytes ─ JSON, Avro ─► plain values ─ Debezium's envelope ─► fields ─ mapping ─► change
 * </pre>
 *
 * <p>Plain values are null, Boolean, Number, String, ByteBuffer, LocalDate, Instant, List and Map.
 * Arrays that may be vectors stay {@code float[]}, {@code double[]} or unread JSON, so that no
 * component is boxed.
 */
@NullMarked
package io.vicinal.formats;

import org.jspecify.annotations.NullMarked;
