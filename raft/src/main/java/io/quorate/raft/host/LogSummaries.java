package io.quorate.raft.host;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.storage.LogManager;
import io.quorate.raft.jraft.JraftFields;
import io.quorate.raft.storage.LogSummary;
import io.quorate.raft.storage.LogSummary.Entry;
import io.quorate.raft.storage.LogSummaryStore;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.storage.SharedLogStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Summarizes the log of one replica, including the part that it has truncated. Thread-safe. May
 * read the log from disk.
 */
final class LogSummaries {
  private final Group group;
  private final SharedLogStorage storage;
  private final LogSummaryStore truncated;

  LogSummaries(Group group, SharedLogStorage storage, RaftDatabase database) {
    this.group = group;
    this.storage = storage;
    this.truncated = new LogSummaryStore(database);
  }

  /** Returns an entry of the log. Its term is 0 if the log does not have it. */
  Entry entry(long index) {
    long term = log().getTerm(index);
    Entry stored = storage.digest(index);
    if (stored != null && stored.term() == term && index >= log().getFirstLogIndex()) {
      return stored;
    }
    // It is truncated, or so new that it is only in memory.
    LogEntry entry = index == 0 ? null : log().getEntry(index);
    return entry == null
        ? new Entry(index, term, 0)
        : new Entry(
            index, entry.getId().getTerm(), LogSummary.checksum(entry.getType(), entry.getData()));
  }

  /** Returns the newest terms of the log up to an applied entry. */
  LogSummary upTo(long last, int terms) {
    List<Entry> entries = new ArrayList<>(List.of(entry(last)));
    long first = log().getFirstLogIndex();
    long end = Math.min(last, log().getLastLogIndex());
    for (int found = 0; found < terms && end >= first; found++) {
      long start = startOfTerm(first, end);
      LongStream.rangeClosed(start, end)
          .limit(LogSummary.FIRST_ENTRIES)
          .forEach(index -> entries.add(entry(index)));
      end = start - 1;
      entries.add(entry(end));
    }
    return truncated.read(group.id()).and(new LogSummary(entries)).upTo(last).reducedTo(terms);
  }

  /** Returns the lowest index of a range that has the same term as its end. */
  private long startOfTerm(long first, long end) {
    long term = log().getTerm(end);
    long low = first;
    long high = log().getTerm(first) == term ? first : end;
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (log().getTerm(middle) == term) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Returns what the log up to an index has at the positions of other entries, or around them. */
  LogSummary at(LogSummary other, long last) {
    List<Entry> entries = new ArrayList<>(List.of(new Entry(last, log().getTerm(last), 0)));
    for (Entry theirs : other.upTo(last).entries()) {
      // An entry of another term may be replaced at any moment, and jraft fails if it misses one.
      long term = log().getTerm(theirs.index());
      entries.add(
          term == theirs.term() && theirs.checksum() != 0
              ? entry(theirs.index())
              : new Entry(theirs.index(), term, 0));
    }
    LogSummary inLog = new LogSummary(entries);
    long first = log().getFirstLogIndex();
    return entries.stream().allMatch(entry -> entry.index() >= first)
        ? inLog
        : inLog.and(truncated.read(group.id()).upTo(last));
  }

  /** Stores the summary of applied entries that are about to leave the log. */
  void keepUpTo(long last) {
    truncated.write(group.id(), upTo(last, LogSummary.TERMS_KEPT));
  }

  /** Stores the summary of the entries that a snapshot has brought. */
  void keep(LogSummary received) {
    truncated.write(
        group.id(), truncated.read(group.id()).and(received).reducedTo(LogSummary.TERMS_KEPT));
  }

  private LogManager log() {
    return JraftFields.log(group.node());
  }
}
