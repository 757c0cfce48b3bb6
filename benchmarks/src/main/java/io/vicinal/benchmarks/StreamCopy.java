package io.vicinal.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.datagen.source.GeneratorFunction;
import org.jspecify.annotations.Nullable;

/**
 * The writer of {@code bin/bench ingest --flink}. For each line {@code COLLECTION RECORDS} of its
 * input, it copies the first vectors of a file through Flink's sink, and answers with a line of
 * JSON.
 */
public final class StreamCopy {
  private static final int BATCHES_IN_FLIGHT = 4;

  private StreamCopy() {}

  /** Takes the node's address, a file of little-endian floats, and their dimension. */
  public static void main(String[] arguments) throws Exception {
    FileVectors vectors = new FileVectors(arguments[1], Integer.parseInt(arguments[2]));
    BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (StreamJobs jobs =
        StreamJobs.start(arguments[0], Duration.ofSeconds(1), BATCHES_IN_FLIGHT)) {
      for (String line = commands.readLine(); line != null; line = commands.readLine()) {
        String[] words = line.split(" ", -1);
        long nanos =
            jobs.run(
                vectors,
                Integer.parseInt(words[1]),
                jobs.sink(words[0], DeliveryGuarantee.AT_LEAST_ONCE));
        System.out.println("{\"nanos\": " + nanos + "}");
      }
    }
  }

  /** Reads the file a batch at a time. The one subtask asks for the vectors in their order. */
  private static final class FileVectors implements GeneratorFunction<Long, Tuple2<Long, float[]>> {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final int dimension;
    private transient @Nullable FloatBuffer batch;

    FileVectors(String file, int dimension) {
      this.file = file;
      this.dimension = dimension;
    }

    @Override
    public Tuple2<Long, float[]> map(Long number) throws IOException {
      if (batch == null || !batch.hasRemaining()) {
        try (InputStream input = Files.newInputStream(Path.of(file))) {
          input.skipNBytes(number * dimension * Float.BYTES);
          byte[] bytes = input.readNBytes(StreamJobs.BATCH_ROWS * dimension * Float.BYTES);
          batch = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer();
        }
      }
      float[] vector = new float[dimension];
      batch.get(vector);
      return Tuple2.of(number, vector);
    }
  }
}
