package io.quorate.raft.storage;

import io.quorate.testing.Golden;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Records of a Raft group have the bytes that earlier builds wrote. */
class RaftFormatsTest {
  @TestFactory
  Stream<DynamicTest> formatsAreUnchanged() throws IOException {
    return Golden.tests(RaftSamples.all());
  }
}
