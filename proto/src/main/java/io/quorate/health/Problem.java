package io.quorate.health;

/**
 * Something that needs attention.
 *
 * @param severity how much
 * @param message what is wrong
 * @param command shows the cause, or helps
 * @param early whether it only announces a problem, so that the cluster still counts as healthy
 */
public record Problem(Severity severity, String message, String command, boolean early) {
  Problem(Severity severity, String message, String command) {
    this(severity, message, command, /* early= */ false);
  }

  /** From the worst to the least. */
  public enum Severity {
    /** Some keys cannot be read or written. */
    CRITICAL,
    /** Everything works, but one more failure may be too many. */
    WARNING,
    /** An administrator decided it; it should not be forgotten. */
    NOTICE
  }
}
