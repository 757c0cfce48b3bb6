package io.vicinal.flink.functions;

import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.RetryingClient;
import io.vicinal.flink.connection.Target;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a function whose field has come to name another model. It asks the node before a text,
 * unless it has just done so. For one thread at a time.
 */
final class ModelWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ModelWatch.class);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Target target;
  private final String field;
  private final EmbeddingModel model;
  private final RetryingClient calls;
  private long dueNanos = System.nanoTime() + PAUSE.toNanos();

  ModelWatch(Target target, String field, EmbeddingModel model) {
    this.target = target;
    this.field = field;
    this.model = model;
    this.calls = new RetryingClient(target, new Patience(TIMEOUT, TIMEOUT));
  }

  /**
   * Checks the field's model. A node that does not answer is left to the job's sink or search.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}
   */
  void check() {
    if (System.nanoTime() - dueNanos < 0) {
      return;
    }
    Optional<String> named;
    try {
      named = EmbeddingModel.nameIn(calls.attempt(RemoteCollection::currentSchema), field);
    } catch (VicinalException e) {
      LOG.debug("Cannot check the model of {}", target, e);
      dueNanos = System.nanoTime() + TIMEOUT.toNanos();
      return;
    }
    if (named.isPresent() && !model.isNamed(named.get())) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          Printable.of(
              ("Cannot go on embedding with model '%s': vector field '%s' of %s has come to name"
                      + " model '%s'. To keep the stored vectors, set the property '%s' back to"
                      + " '%1$s', and start the job again. To change the model, then run"
                      + " 'vicinal collections change-model'")
                  .formatted(
                      model.name(), field, target, named.get(), EmbeddingModel.property(field))));
    }
    dueNanos = System.nanoTime() + PAUSE.toNanos();
  }

  @Override
  public void close() {
    calls.close();
  }
}
