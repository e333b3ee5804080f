package io.quorate.region.oracle;

/**
 * Thrown if the oracle did not answer a request. Revisions that it assigned are lost. Has no stack
 * trace.
 */
public final class OracleException extends RuntimeException {
  public OracleException(String message) {
    super(message, null, false, false);
  }
}
