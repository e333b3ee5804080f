package io.quorate.testing;

/**
 * Moves the seeds of all seeded tests by {@code -Dquorate.seed.base=N}. Without it, each build runs
 * the same ones.
 */
public final class SeedBase {
  private static final String PROPERTY = "quorate.seed.base";
  private static final long BASE = Long.parseLong(System.getProperty(PROPERTY, "0"));

  static {
    if (isSet()) {
      System.out.println("fresh seeds; repeat them with -D" + PROPERTY + "=" + BASE);
    }
  }

  private SeedBase() {}

  static boolean isSet() {
    return BASE != 0;
  }

  /** Returns the seed that takes the place of a test's fixed one. */
  public static long plus(long fixed) {
    return BASE + fixed;
  }
}
