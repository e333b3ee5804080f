/** Archives of all changes with base backups: restores a cluster as of any archived revision. */
@NullMarked
package io.quorate.datamove.archive;

import org.jspecify.annotations.NullMarked;
