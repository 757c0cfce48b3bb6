package io.vicinal.testkit;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorField;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Writers that name the models of vector fields at the same time. */
interface EmbeddingModelContract extends DatabaseUnderTest {
  EmbeddingModel FIRST_MODEL = new EmbeddingModel("first@1", 2);
  EmbeddingModel SECOND_MODEL = new EmbeddingModel("second@2", 2);

  @Test
  default void keepsTheFirstOfTwoModelsForAFieldUntilItIsRemoved() {
    CollectionSchema unnamed = points().schema();

    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> SECOND_MODEL.register(overtakenAt("v"), "points", "v"),
        "model 'first@1', not of 'second@2'");

    database().alterCollection("points", named -> unnamed);
    assertThat(EmbeddingModel.nameIn(SECOND_MODEL.register(database(), "points", "v"), "v"))
        .contains("second@2");
  }

  @Test
  default void keepsTheModelsOfTwoFieldsThatAreNamedAtOnce() {
    VectorField other = VectorField.of("w", 2, Metric.COSINE).asNullable();
    database().alterCollection("points", points().schema().withColumns(List.of(other)));

    SECOND_MODEL.register(overtakenAt("w"), "points", "v");

    assertThat(database().collection("points").schema().layout().properties())
        .isEqualTo(Map.of("embedding.w.model", "first@1", "embedding.v.model", "second@2"));
  }

  /** The database, in which a field gets the first model just before any alteration. */
  private VectorDatabase overtakenAt(String field) {
    InvocationHandler calls =
        (proxy, method, arguments) -> {
          if (method.getName().equals("alterCollection")) {
            FIRST_MODEL.register(database(), "points", field);
          }
          try {
            return method.invoke(database(), arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    Class<VectorDatabase> type = VectorDatabase.class;
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }
}
