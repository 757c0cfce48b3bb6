package io.vicinal.spark.directory;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import io.vicinal.api.VicinalException;
import java.io.Serializable;
import java.util.List;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.Function;
import org.apache.spark.sql.SparkSession;

/** Applies a function to a few values in a Spark job, and returns the results in their order. */
final class Tasks {
  private Tasks() {}

  /** Carries a serializable value, whichever serializer the application has chosen. */
  @DefaultSerializer(JavaSerializer.class) // Spark's Kryo cannot serialize a record.
  private record Parcel<T>(T value) implements Serializable {
    private static final long serialVersionUID = 1L;
  }

  /** For long work: each value gets a task. */
  static <T, R> List<R> oneEach(List<T> values, Function<T, R> work) {
    return run(values, values.size(), work);
  }

  /** For short work: the values are spread over the executors' slots. */
  static <T, R> List<R> spread(List<T> values, Function<T, R> work) {
    return run(values, Math.min(values.size(), context().defaultParallelism()), work);
  }

  private static <T, R> List<R> run(List<T> values, int tasks, Function<T, R> work) {
    if (values.isEmpty()) {
      return List.of();
    }
    return context()
        .parallelize(values.stream().map(Parcel::new).toList(), tasks)
        .map(parcel -> new Parcel<>(apply(work, parcel.value())))
        .collect()
        .stream()
        .map(Parcel::value)
        .toList();
  }

  private static <T, R> R apply(Function<T, R> work, T value) throws Exception {
    try {
      return work.call(value);
    } catch (VicinalException e) {
      throw DirectoryDamage.advised(e);
    }
  }

  static JavaSparkContext context() {
    return JavaSparkContext.fromSparkContext(SparkSession.active().sparkContext());
  }
}
