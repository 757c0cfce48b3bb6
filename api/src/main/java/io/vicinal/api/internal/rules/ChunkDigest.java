package io.vicinal.api.internal.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Precision;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Ties the vector of a chunk to the text and the model that it was made of. The chunker stores it
 * in the column {@value #COLUMN}, so a copy of the row keeps it, and an edit no longer fits it.
 *
 * <pre>
 *  52                 26 25                                            0
 * | CRC32C of the text  | CRC32C of the model's identity and the vector |
 * </pre>
 *
 * <p>Each part has the low bits of its checksum, so that a client which reads numbers as doubles
 * keeps a digest whole. Texts are UTF-8, and components big-endian float32 as the field stores
 * them. A chunk without a vector has 0.
 *
 * @param field that has the vectors of chunks
 * @param model the {@linkplain EmbeddingModel#name name} of their model
 */
public record ChunkDigest(VectorField field, String model) {
  /** The name of the int64 column. */
  public static final String COLUMN = "chunk_digest";

  private static final int TEXT_BITS = 27;
  private static final int VECTOR_BITS = 26;

  /** Whether a collection has a {@link Chunking}, and the column. */
  public static boolean isIn(CollectionSchema schema) {
    return hasColumn(schema) && ChunkingProperties.isInUse(schema);
  }

  /** Whether a table has the column, and for no other purpose. */
  public static boolean hasColumn(CollectionSchema schema) {
    return schema.findAttribute(COLUMN).filter(each -> each.type() == ScalarType.INT64).isPresent()
        && !schema.key().names().contains(COLUMN)
        && schema.versionField().filter(COLUMN::equals).isEmpty();
  }

  /** What a database creates: chunks get the column, unless its name is taken. */
  public static CollectionSpec addedTo(CollectionSpec declared) {
    CollectionSchema schema = declared.schema();
    return ChunkingProperties.isInUse(schema) && !isNameTaken(schema)
        ? declared.withSchema(Chunking.withDigests(schema))
        : declared;
  }

  public static boolean isNameTaken(CollectionSchema schema) {
    return schema.layout().order().stream().anyMatch(COLUMN::equalsIgnoreCase);
  }

  /** That of a text and its vector. */
  public long of(String text, float[] vector) {
    return low(crc(text), TEXT_BITS) << VECTOR_BITS | low(crc(vector), VECTOR_BITS);
  }

  /**
   * Refuses a chunk whose digest shows that its vector was made of another text.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}
   */
  public void check(RecordId chunk, String text, float[] vector, long digest) {
    long difference = digest ^ of(text, vector);
    if (difference != 0 && low(difference, VECTOR_BITS) == 0) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          ("Cannot change the text of chunk %s alone: '%s' is that of the former text; write the"
                  + " whole document, or change both. If the vector is right, set '%s' to null")
              .formatted(chunk, field.name(), COLUMN));
    }
  }

  private static long low(long value, int bits) {
    return value & ((1L << bits) - 1);
  }

  private static long crc(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(UTF_8));
    return crc.getValue();
  }

  private long crc(float[] vector) {
    ByteBuffer components = ByteBuffer.allocate(Float.BYTES * vector.length);
    for (float component : vector) {
      // The sum turns -0 into 0, as some formats do.
      components.putFloat(stored(component) + 0f);
    }
    CRC32C crc = new CRC32C();
    crc.update(new EmbeddingModel(model, field.dimension()).identity().getBytes(UTF_8));
    crc.update(components.array());
    return crc.getValue();
  }

  private float stored(float component) {
    if (field.precision() == Precision.FLOAT32) {
      return component;
    }
    // Float16 has ten bits after the point, and no exponent below -14.
    double step = Math.scalb(1.0, Math.max(-14, Math.getExponent(component)) - 10);
    return (float) (Math.rint(component / step) * step);
  }
}
