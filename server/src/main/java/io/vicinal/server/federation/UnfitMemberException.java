package io.vicinal.server.federation;

/** A member cannot be part of its federation, for a reason that its users may be told. */
final class UnfitMemberException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UnfitMemberException(String reason) {
    super(reason);
  }
}
