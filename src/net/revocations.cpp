#include "net/revocations.hpp"

#include <openssl/x509v3.h>

#include <algorithm>

namespace whitewater::net {
namespace {

bool claims_to_be_of(const X509_CRL* list, X509* authority) {
  const std::unique_ptr<AUTHORITY_KEYID, Freed<AUTHORITY_KEYID_free>> key(
      static_cast<AUTHORITY_KEYID*>(X509_CRL_get_ext_d2i(list, NID_authority_key_identifier, nullptr, nullptr)));
  const ASN1_OCTET_STRING* own = X509_get0_subject_key_id(authority);
  if (key && key->keyid != nullptr && own != nullptr && ASN1_OCTET_STRING_cmp(key->keyid, own) != 0) return false;
  return X509_NAME_cmp(X509_CRL_get_issuer(list), X509_get_subject_name(authority)) == 0;
}

}  // namespace

bool Revocations::parse(const std::string& text) {
  const Bio der = bio_of(text);
  while (X509_CRL* list = d2i_X509_CRL_bio(der.get(), nullptr)) {
    lists_.emplace_back().entries.reset(list);
    if (text.find_first_not_of("\r\n", text.size() - BIO_ctrl_pending(der.get())) == std::string::npos) return true;
  }
  if (!lists_.empty()) return false;
  const Bio pem = bio_of(text);
  while (X509_CRL* list = PEM_read_bio_X509_CRL(pem.get(), nullptr, no_password, nullptr)) {
    lists_.emplace_back().entries.reset(list);
  }
  return !lists_.empty() && ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
}

std::string Revocations::load(const std::string& text, const std::string& authorities) {
  if (!parse(text)) return "the revocation list: the file holds none, or a damaged one";
  authorities_ = certificates_in(authorities);
  for (List& list : lists_) {
    bool is_claimed = false;
    for (const Certificate& authority : authorities_) {
      if (!claims_to_be_of(list.entries.get(), authority.get())) continue;
      is_claimed = true;
      if (X509_CRL_verify(list.entries.get(), X509_get0_pubkey(authority.get())) == 1) list.signer = authority.get();
    }
    if (is_claimed && list.signer == nullptr) {
      return "the revocation list: the authority that it names has not signed it; replace it, or take it out of the file";
    }
  }
  return {};
}

bool Revocations::names(X509* certificate) const {
  return std::ranges::any_of(lists_, [&](const List& list) {
    X509_REVOKED* entry = nullptr;
    if (X509_CRL_get0_by_cert(list.entries.get(), &entry, certificate) != 1) return false;
    // Check that the CRL's signer really issued this certificate. Two CAs may have the same name and assign the same
    // serial numbers.
    const bool is_of_signer = list.signer == nullptr || X509_verify(certificate, X509_get0_pubkey(list.signer)) == 1;
    ERR_clear_error();
    return is_of_signer;
  });
}

bool Revocations::withdraws(const STACK_OF(X509) * chain) const {
  std::vector<X509*> path;
  for (int i = 0; !lists_.empty() && i < sk_X509_num(chain); ++i) path.push_back(sk_X509_value(chain, i));
  // The verified chain stops at the first trusted CA. Extend it with that CA's issuers, which the CA files may also
  // contain, so that they are checked too.
  for (std::size_t i = 0; i < authorities_.size() && !path.empty() && X509_self_signed(path.back(), 0) != 1; ++i) {
    const auto issuer = std::ranges::find_if(
        authorities_, [&](const Certificate& one) { return X509_check_issued(one.get(), path.back()) == X509_V_OK; });
    if (issuer == authorities_.end()) break;
    path.push_back(issuer->get());
  }
  return std::ranges::any_of(path, [this](X509* certificate) { return names(certificate); });
}

}  // namespace whitewater::net
