// The usage and help texts of `sepiola completion`.

export const completionUsage = 'sepiola completion [bash|zsh|fish|powershell]'
export const completionHelp = `usage: ${completionUsage}

Prints a script that lets the shell complete commands and options (default: bash). To enable it, add the matching line to the shell's start-up file:

  ~/.bashrc, ~/.zshrc           source <(sepiola completion)
  ~/.config/fish/config.fish    sepiola completion fish | source
  PowerShell's $PROFILE         sepiola completion powershell | Out-String | Invoke-Expression`
