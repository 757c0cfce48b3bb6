/** Decodes Avro, Protobuf and the JSON of Kafka Connect and MongoDB to plain values. Internal. */
@NullMarked
package io.vicinal.formats.encoding;

import org.jspecify.annotations.NullMarked;
