package io.vicinal.cluster.membership;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;

/** Says that a data directory is that of another node than the one that is configured. */
public final class OtherNodeException extends VicinalException {

  private static final long serialVersionUID = 1L;

  OtherNodeException(String message) {
    super(ErrorCode.INVALID_CONFIGURATION, message);
  }
}
