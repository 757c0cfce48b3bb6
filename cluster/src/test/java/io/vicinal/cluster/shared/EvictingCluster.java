package io.vicinal.cluster.shared;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.core.remote.RangeCache;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/** Nodes with the smallest cache, and a collection whose files can be evicted. */
abstract class EvictingCluster extends SharingCluster {
  static final int DIMENSION = 128;
  static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", DIMENSION, Metric.EUCLIDEAN).with(IndexType.IVF)),
          List.of(new Attribute("note", ScalarType.STRING)));

  EvictingCluster(Path folder) throws IOException {
    super(folder);
    cacheBytes = OptionalLong.of(RangeCache.LEAST_BYTES);
  }

  @Override
  CollectionSchema schema() {
    return SCHEMA;
  }

  @Override
  DenseVector vector(long id) {
    SplittableRandom random = new SplittableRandom(id);
    float[] components = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      components[i] = random.nextFloat();
    }
    return DenseVector.of(components);
  }
}
