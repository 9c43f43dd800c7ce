# Sourced by the installers that unpack packages of another Debian release into .tmp/clients. Nothing is installed system-wide.

# download_debian SUITE PACKAGE...: downloads the packages and all their dependencies into apt/archives of the current folder.
download_debian() {
  local suite=$1 mirror
  shift
  # Use the mirror that this machine is already configured with.
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep '/debian/$' | sed -n 1p)
  mkdir -p apt/lists/partial apt/archives/partial
  : >apt/status
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >apt/sources.list
  local own=(-qq -o "Dir::State=$PWD/apt" -o "Dir::State::status=$PWD/apt/status" -o "Dir::Cache=$PWD/apt"
    -o "Dir::Etc::sourcelist=$PWD/apt/sources.list" -o Dir::Etc::sourceparts=-)
  apt-get "${own[@]}" update
  apt-get "${own[@]}" install --download-only --no-install-recommends "$@"
}

# unpack_debian DEB...: unpacks the packages into root/, and sets `libraries` and `loader` to the paths of their libraries and dynamic loader.
unpack_debian() {
  mkdir -p root scripts
  printf '%s\0' "$@" | xargs -0 -P 2 -I DEB dpkg-deb -x DEB root
  libraries=$PWD/root/usr/lib/$(uname -m)-linux-gnu
  loader=$(echo "$libraries"/ld-linux-*)
}

# publish_scripts: renames scripts/ to bin/, which marks the install as complete.
publish_scripts() {
  chmod +x scripts/*
  rm -rf bin apt root/usr/share/{doc,man,locale}
  mv scripts bin
}
