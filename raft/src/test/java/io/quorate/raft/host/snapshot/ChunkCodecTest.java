package io.quorate.raft.host.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.failure.CorruptDataException;
import io.quorate.proto.SnapshotBlock;
import io.quorate.proto.SnapshotChunkPart;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ChunkCodecTest {
  private final Random random = new Random(1);

  /** Returns a mixture of noise, runs and repetitions at all distances. */
  private byte[] mixed(int length) {
    byte[] chunk = new byte[length];
    random.nextBytes(chunk);
    for (int at = 0; at < length; at += random.nextInt(1 << random.nextInt(16))) {
      int end = Math.min(length, at + 1 + random.nextInt(1 << random.nextInt(16)));
      int distance = 1 + random.nextInt(1 << random.nextInt(17));
      for (; at < end; at++) {
        chunk[at] = at < distance ? 0 : chunk[at - distance];
      }
    }
    return chunk;
  }

  @Test
  void chunksOfAnyLengthAndContentArriveUnchanged() {
    ChunkCodec sender = new ChunkCodec();
    ChunkCodec receiver = new ChunkCodec();
    for (int round = 0; round < 1_500; round++) {
      byte[] chunk = mixed(round < 100 ? round : random.nextInt(1 << random.nextInt(19)));
      Optional<byte[]> received = Optional.empty();
      for (SnapshotChunkPart part : sender.encode(chunk, 4096 << random.nextInt(8))) {
        assertThat(received).isEmpty();
        received = receiver.decode(part);
      }
      assertThat(Arrays.mismatch(received.orElseThrow(), chunk))
          .as("round %d", round)
          .isNegative();
    }
  }

  @Test
  void textShrinksAndNoiseHardlyGrows() {
    byte[] noise = new byte[1 << 20];
    random.nextBytes(noise);
    byte[] text = ByteString.copyFromUtf8("/registry/pods/".repeat(70_000)).toByteArray();

    assertThat(wireBytes(noise)).isLessThan(noise.length + 1_000);
    assertThat(wireBytes(text)).isLessThan(text.length / 10);
  }

  @Test
  void compressionPausesAfterNoiseAndReturns() {
    byte[] noise = new byte[8 << 20];
    random.nextBytes(noise);
    ChunkCodec sender = new ChunkCodec();
    sender.encode(noise, 256 << 10);

    List<Boolean> compressed =
        sender.encode(new byte[2 << 20], 2 << 20).get(0).getBlocksList().stream()
            .map(SnapshotBlock::getLz4)
            .toList();

    assertThat(compressed).isSorted();
    assertThat(compressed.indexOf(true)).isBetween(1, 16);
  }

  private static int wireBytes(byte[] chunk) {
    return new ChunkCodec()
        .encode(chunk, 256 << 10).stream()
            .mapToInt(SnapshotChunkPart::getSerializedSize)
            .sum();
  }

  @Test
  void flippedBitNeverChangesAChunk() {
    int refused = 0;
    for (int round = 0; round < 1_000; round++) {
      byte[] chunk = mixed(5_000);
      List<SnapshotChunkPart> parts = new ChunkCodec().encode(chunk, 8192);
      byte[] block = parts.get(0).getBlocks(0).getData().toByteArray();
      block[random.nextInt(block.length)] ^= (byte) (1 << random.nextInt(8));
      SnapshotChunkPart.Builder part = parts.get(0).toBuilder();
      part.getBlocksBuilder(0).setData(ByteString.copyFrom(block));
      try {
        // Another distance may refer to the same bytes.
        assertThat(new ChunkCodec().decode(part.build()).orElseThrow()).isEqualTo(chunk);
      } catch (CorruptDataException expected) {
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(500);
  }
}
