package io.vicinal.flink.functions;

import static org.apache.flink.configuration.ExecutionOptions.RUNTIME_MODE;
import static org.apache.flink.table.api.config.OptimizerConfigOptions.TABLE_OPTIMIZER_NONDETERMINISTIC_UPDATE_STRATEGY;

import java.io.Serializable;
import org.apache.flink.api.common.RuntimeExecutionMode;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.config.OptimizerConfigOptions.NonDeterministicUpdateStrategy;
import org.apache.flink.table.types.inference.CallContext;
import org.apache.flink.table.types.inference.TypeInference;

/**
 * Tells the planner whether one call of a function is deterministic: it is, unless it names an
 * endpoint. For the planner's thread.
 *
 * <p>{@code isDeterministic} has no arguments. But the catalog makes a function for each call, and
 * the planner infers its type before it optimizes, so the answer is taken from there. It never
 * changes afterwards, even if the optimizer reduces an expression to the name of an endpoint:
 * Flink's analysis of updates might already have passed the call.
 */
final class Determinism implements Serializable {
  private static final long serialVersionUID = 1L;

  private enum Answer {
    OPEN,
    DETERMINISTIC,
    VARYING
  }

  private Answer answer = Answer.OPEN;

  /** The same inference, which also looks at the call's model. */
  TypeInference observing(TypeInference inference) {
    return TypeInference.newBuilder()
        .inputTypeStrategy(inference.getInputTypeStrategy())
        .outputTypeStrategy(call -> {
          observe(call);
          return inference.getOutputTypeStrategy().inferType(call);
        })
        .build();
  }

  private void observe(CallContext call) {
    if (answer == Answer.OPEN) {
      answer = EmbedCall.literalEndpoint(call).isPresent() ? Answer.VARYING : Answer.DETERMINISTIC;
    }
  }

  boolean isDeterministic() {
    return answer != Answer.VARYING;
  }

  /** What the settings with which the call's query was planned say of an endpoint in it. */
  EndpointUse endpointUse(ReadableConfig planner) {
    if (planner.get(RUNTIME_MODE) == RuntimeExecutionMode.BATCH
        || planner.get(RetractionCheck.INSERT_ONLY)) {
      return EndpointUse.SAFE;
    }
    if (answer != Answer.VARYING
        || planner.get(TABLE_OPTIMIZER_NONDETERMINISTIC_UPDATE_STRATEGY)
            != NonDeterministicUpdateStrategy.TRY_RESOLVE) {
      return EndpointUse.UNCHECKED;
    }
    return planner.get(RetractionCheck.CHECK_CONDITIONS) ? EndpointUse.ANALYZED : EndpointUse.SAFE;
  }
}
