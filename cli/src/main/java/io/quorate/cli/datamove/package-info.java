/** Commands that copy data: backup, restore, archive, change feeds, mirror and migration. */
@NullMarked
package io.quorate.cli.datamove;

import org.jspecify.annotations.NullMarked;
