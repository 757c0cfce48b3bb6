package io.vicinal.embedding.endpoint;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.net.URI;

/**
 * Names a model behind an endpoint, for requests and for errors. Holds no secret.
 *
 * @param task what the model does, as a verb
 */
record EndpointTarget(URI url, KeySource key, String model, String task) {

  /** An error that begins with the model and its address. */
  VicinalException failure(ErrorCode code, String problem) {
    return new VicinalException(code, message(problem));
  }

  /** The message of such an error. */
  String message(String problem) {
    return "Cannot %s with model '%s' at %s: %s".formatted(task, model, url, problem);
  }
}
