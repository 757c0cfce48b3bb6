package io.vicinal.api;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A named vector field of a collection.
 *
 * @param name see {@link TableColumn#name}
 * @param dimension number of components, 1..{@value #MAX_DIMENSION}
 * @param metric how distances are computed
 * @param hnsw parameters of the field's index
 * @param quantization what a search walks on; under {@link Metric#MANHATTAN} and above dimension
 *     {@value Quantization.Scheme#MAX_DIMENSION} none or auto, which is none there
 * @param storage where searches of sealed segments find the vectors
 * @param recallTarget the share of the true neighbours that a search finds which does not say how
 *     hard it tries; if empty, see {@link #effectiveRecallTarget}
 * @param elementType the declared type of the components
 * @param nullable whether a record may lack the vector; no search of the field finds it then
 * @param index the kind of index. {@link IndexType#IVF} needs a metric and a dimension that can be
 *     quantized, and another storage than {@link Storage#MEMORY}; of {@code hnsw} it uses only
 *     efSearch, and it has a quantization of its own
 * @param precision in which the components are stored
 */
public record VectorField(
    String name,
    int dimension,
    Metric metric,
    HnswParameters hnsw,
    Quantization quantization,
    Storage storage,
    Optional<SearchEffort.RecallTarget> recallTarget,
    ElementType elementType,
    boolean nullable,
    IndexType index,
    Precision precision)
    implements TableColumn {
  /** The largest dimension. */
  public static final int MAX_DIMENSION = 65_536;

  private static final float LARGEST_HALF = 65_504;

  /** The largest magnitude that float16 rounds to zero. */
  private static final float VANISHING_HALF = 0x1p-25f;

  /** Refuses illegal names and dimensions, and codes that the field cannot have. */
  public VectorField {
    Names.checkField(name);
    if (dimension < 1 || dimension > MAX_DIMENSION) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "vector field '"
              + name
              + "' has dimension "
              + dimension
              + "; expected 1.."
              + MAX_DIMENSION);
    }
    if (!quantization.scheme().suits(metric, dimension)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "vector field '"
              + name
              + "' has quantization "
              + lower(quantization.scheme())
              + " under "
              + lower(metric)
              + " at dimension "
              + dimension
              + "; expected none or auto under manhattan and above dimension "
              + Quantization.Scheme.MAX_DIMENSION);
    }
    Optional<String> obstacle = obstacleToIvf(metric, dimension, storage);
    if (index == IndexType.IVF && obstacle.isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "vector field '%s' has index ivf, which does not support %s; use index auto or hnsw"
              .formatted(name, obstacle.get()));
    }
  }

  /** A field that stores float32, and whose index is chosen by the size of the data. */
  public VectorField(
      String name,
      int dimension,
      Metric metric,
      HnswParameters hnsw,
      Quantization quantization,
      Storage storage,
      Optional<SearchEffort.RecallTarget> recallTarget,
      ElementType elementType,
      boolean nullable) {
    this(
        name,
        dimension,
        metric,
        hnsw,
        quantization,
        storage,
        recallTarget,
        elementType,
        nullable,
        IndexType.AUTO,
        Precision.FLOAT32);
  }

  /** A field of float32 in which every record has a vector. */
  public VectorField(
      String name,
      int dimension,
      Metric metric,
      HnswParameters hnsw,
      Quantization quantization,
      Storage storage,
      Optional<SearchEffort.RecallTarget> recallTarget) {
    this(
        name,
        dimension,
        metric,
        hnsw,
        quantization,
        storage,
        recallTarget,
        ElementType.FLOAT32,
        false);
  }

  /** A field whose codes are chosen by trial, and whose vectors are in memory while they fit. */
  public VectorField(String name, int dimension, Metric metric, HnswParameters hnsw) {
    this(name, dimension, metric, hnsw, Quantization.AUTO, Storage.AUTO, Optional.empty());
  }

  /** A field with the default HNSW parameters. */
  public static VectorField of(String name, int dimension, Metric metric) {
    return new VectorField(name, dimension, metric, HnswParameters.DEFAULT);
  }

  /** This field under another name. */
  public VectorField named(String other) {
    return changed(copy -> copy.name = other);
  }

  /** This field with the given quantization. */
  public VectorField with(Quantization other) {
    return changed(copy -> copy.quantization = other);
  }

  /** This field with the given storage. */
  public VectorField with(Storage other) {
    return changed(copy -> copy.storage = other);
  }

  /** This field with the given declared type of components. */
  public VectorField with(ElementType other) {
    return changed(copy -> copy.elementType = other);
  }

  /** This field with the given kind of index. */
  public VectorField with(IndexType other) {
    return changed(copy -> copy.index = other);
  }

  /** This field with the given precision of stored components. */
  public VectorField with(Precision other) {
    return changed(copy -> copy.precision = other);
  }

  /** Whether its metric, dimension and storage allow {@link IndexType#IVF}. */
  public boolean allowsIvf() {
    return obstacleToIvf(metric, dimension, storage).isEmpty();
  }

  private static Optional<String> obstacleToIvf(Metric metric, int dimension, Storage storage) {
    if (storage == Storage.MEMORY) {
      return Optional.of("storage memory");
    }
    if (Quantization.Scheme.RABITQ.suits(metric, dimension)) {
      return Optional.empty();
    }
    return Optional.of(
        dimension > Quantization.Scheme.MAX_DIMENSION
            ? "dimension %d, above %d".formatted(dimension, Quantization.Scheme.MAX_DIMENSION)
            : "metric " + lower(metric));
  }

  /** This field for records that may lack the vector. */
  public VectorField asNullable() {
    return changed(copy -> copy.nullable = true);
  }

  /**
   * This field with that target for searches that do not say how hard they try.
   *
   * @param recall see {@link SearchEffort.RecallTarget}
   */
  public VectorField withRecallTarget(double recall) {
    return changed(copy -> copy.recallTarget = Optional.of(new SearchEffort.RecallTarget(recall)));
  }

  /**
   * The same field with other defaults for its searches, which no index depends on: a collection
   * can {@linkplain VectorDatabase#alterCollection change} them.
   */
  public VectorField withSearchDefaults(int efSearch, Optional<SearchEffort.RecallTarget> target) {
    return changed(copy -> {
      copy.hnsw = hnsw.withEfSearch(efSearch);
      copy.recallTarget = target;
    });
  }

  /**
   * Compares all components, but takes {@link Storage#MEMORY} and {@link Storage#AUTO} for the
   * same. Release 0.1.0 stores and sends the former as the absence of a storage, which is read as
   * the latter: a program finds its schema equal to the stored one whichever it declares. {@link
   * CollectionSchema#isIdenticalTo} tells them apart.
   */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof VectorField field && compared().equals(field.compared());
  }

  @Override
  public int hashCode() {
    return compared().hashCode();
  }

  private List<Object> compared() {
    boolean mapped = storage == Storage.MAPPED;
    return List.of(
        name,
        dimension,
        metric,
        hnsw,
        quantization,
        mapped,
        recallTarget,
        elementType,
        nullable,
        index,
        precision);
  }

  /**
   * The recall at which a search aims that sets no effort. It is the field's own target, or {@link
   * SearchEffort.RecallTarget#DEFAULT} if the field has the default efSearch. In the second case, a
   * graph is searched at least as wide as that efSearch.
   *
   * @return empty if the field has another efSearch and no target, so that searches use that ef
   */
  public Optional<SearchEffort.RecallTarget> effectiveRecallTarget() {
    return recallTarget.isEmpty() && hnsw.efSearch() == HnswParameters.DEFAULT.efSearch()
        ? Optional.of(SearchEffort.RecallTarget.DEFAULT)
        : recallTarget;
  }

  /**
   * The effort that the field declares. A search that sets none tries this hard, or harder where
   * the {@link #effectiveRecallTarget} needs it.
   */
  public SearchEffort effort() {
    return recallTarget.isPresent() ? recallTarget.get() : new SearchEffort.Width(hnsw.efSearch());
  }

  /**
   * Refuses a vector that this field cannot compare: one of another dimension, with NaN or infinite
   * components, or the zero vector under {@link Metric#COSINE}.
   *
   * @param owner what the vector belongs to, for the message, as in "record 42" or "query"
   * @throws VicinalException {@link ErrorCode#INVALID_VECTOR}
   */
  public void check(DenseVector vector, String owner) {
    checkDimension(vector.dimension(), owner);
    check(vector.components(), 0, owner);
  }

  /** As {@link #check(DenseVector, String)}, for the components at {@code offset} of an array. */
  public void check(float[] components, int offset, String owner) {
    String fault = fault(components, offset);
    if (fault != null) {
      throw new VicinalException(ErrorCode.INVALID_VECTOR, place(owner) + fault);
    }
  }

  /**
   * The same for a record's vector, which must also fit the field's {@link Precision}; allocates
   * nothing for one that fits.
   */
  public void check(DenseVector vector, RecordId id) {
    check(vector.components(), id);
  }

  /** The same for a record's vector that is all of an array. */
  public void check(float[] components, RecordId id) {
    if (components.length != dimension
        || fault(components, 0) != null
        || roundingFault(components) != null) {
      checkStored(components, "record " + id);
    }
  }

  /** The same for a vector that is to be stored under any id. */
  void checkStored(float[] components, String owner) {
    checkDimension(components.length, owner);
    check(components, 0, owner);
    String fault = roundingFault(components);
    if (fault != null) {
      throw new VicinalException(ErrorCode.INVALID_VECTOR, place(owner) + fault);
    }
  }

  private @Nullable String roundingFault(float[] components) {
    if (precision == Precision.FLOAT32) {
      return null;
    }
    String remedy = "; scale the vectors, or use a field of precision float32";
    boolean vanishes = metric == Metric.COSINE;
    for (int i = 0; i < dimension; i++) {
      float magnitude = Math.abs(components[i]);
      if (magnitude > LARGEST_HALF) {
        return "component %s is %s, and precision float16 holds -65504 to 65504%s"
            .formatted(i, components[i], remedy);
      }
      vanishes &= magnitude <= VANISHING_HALF;
    }
    if (!vanishes) {
      return null;
    }
    float largest = 0;
    for (float component : components) {
      largest = Math.max(largest, Math.abs(component));
    }
    return ("the largest component has magnitude %s, so precision float16 rounds the vector to"
            + " zero, which has no direction under cosine%s")
        .formatted(largest, remedy);
  }

  private @Nullable String fault(float[] components, int offset) {
    for (int i = 0; i < dimension; i++) {
      float component = components[offset + i];
      if (!Float.isFinite(component)) {
        return "component " + i + " is " + component + "; expected a finite number";
      }
    }
    return metric == Metric.COSINE && isZero(components, offset)
        ? "the zero vector has no direction; expected a non-zero vector under cosine"
        : null;
  }

  private boolean isZero(float[] components, int offset) {
    for (int i = 0; i < dimension; i++) {
      if (components[offset + i] != 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Refuses a record without a vector, unless the field is nullable.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}, naming the option that allows it
   */
  public void checkAbsent(RecordId id) {
    if (!nullable) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          ("record %s has no vector in field '%s'; every vector field needs one unless it is"
                  + " created as nullable ('vector.%s.nullable' = 'true' in SQL, \"nullable\":"
                  + " true in JSON)")
              .formatted(id, name, name));
    }
  }

  /** The refusal of a vector with a null among its components, which no field holds. */
  public VicinalException nullComponent(int component, RecordId id) {
    return new VicinalException(
        ErrorCode.INVALID_VECTOR,
        place("record " + id) + "component " + component + " is null; expected a finite number");
  }

  /** Refuses a vector of another dimension; see {@link #check(DenseVector, String)}. */
  public void checkDimension(int found, String owner) {
    if (found != dimension) {
      throw new VicinalException(
          ErrorCode.INVALID_VECTOR,
          place(owner) + "dimension " + found + "; expected " + dimension);
    }
  }

  private static String lower(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private String place(String owner) {
    return owner + ", vector field '" + name + "': ";
  }

  private VectorField changed(Consumer<Copy> change) {
    Copy copy = new Copy();
    change.accept(copy);
    return new VectorField(
        copy.name,
        dimension,
        metric,
        copy.hnsw,
        copy.quantization,
        copy.storage,
        copy.recallTarget,
        copy.elementType,
        copy.nullable,
        copy.index,
        copy.precision);
  }

  /** The components that a copy of this field may change. */
  private final class Copy {
    String name = name();
    HnswParameters hnsw = hnsw();
    Quantization quantization = quantization();
    Storage storage = storage();
    Optional<SearchEffort.RecallTarget> recallTarget = recallTarget();
    ElementType elementType = elementType();
    boolean nullable = nullable();
    IndexType index = index();
    Precision precision = precision();
  }
}
