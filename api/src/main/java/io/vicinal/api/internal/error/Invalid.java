package io.vicinal.api.internal.error;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;

/** Makes the errors for invalid input. Each method is named after its {@link ErrorCode}. */
public final class Invalid {
  private Invalid() {}

  public static VicinalException argument(String message) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, message);
  }

  public static VicinalException configuration(String message) {
    return new VicinalException(ErrorCode.INVALID_CONFIGURATION, message);
  }

  public static VicinalException record(String message) {
    return new VicinalException(ErrorCode.INVALID_RECORD, message);
  }

  public static VicinalException vector(String message) {
    return new VicinalException(ErrorCode.INVALID_VECTOR, message);
  }
}
