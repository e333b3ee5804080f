package io.quorate.region.serve;

import io.quorate.region.command.Outcome;
import io.quorate.region.split.SplitListener;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.SplitGroupSeeder;
import java.util.List;

/** Listener for regions that are never split. */
public enum NoSplitListener implements SplitListener {
  INSTANCE;

  @Override
  public SplitGroupSeeder seeds() {
    throw new AssertionError("nobody cuts this region");
  }

  @Override
  public void born(Outcome.Split split, List<RegionStore> children, boolean campaign) {
    throw new AssertionError("nobody cuts this region");
  }
}
