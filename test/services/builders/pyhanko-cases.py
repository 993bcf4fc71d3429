"""Run in a folder with cases.json and the test authority's files: builds each case with pyHanko, and judges it."""

import json
import logging
from dataclasses import replace
from datetime import datetime, timedelta, timezone
from io import BytesIO
from pathlib import Path

from asn1crypto import keys, x509
from pyhanko.pdf_utils import generic
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.pdf_utils.writer import copy_into_new_writer
from pyhanko.sign import fields, signers, timestamps
from pyhanko.sign.diff_analysis import DEFAULT_DIFF_POLICY
from pyhanko.sign.validation import DocumentSecurityStore, KeyUsageConstraints, validate_pdf_signature
from pyhanko_certvalidator import ValidationContext
from pyhanko_certvalidator.registry import SimpleCertificateStore

logging.disable(logging.CRITICAL)
name, number, array = generic.pdf_name, generic.NumberObject, generic.ArrayObject
crls = [path.read_bytes() for path in Path().glob('*.crl')]


def certificate(who):
    return x509.Certificate.load(Path(f'{who}.cer').read_bytes())


def key(who):
    return keys.PrivateKeyInfo.load(Path(f'{who}.key').read_bytes())


def stamper(who):
    return timestamps.DummyTimeStamper(certificate(who), key(who), fixed_dt=datetime.now(timezone.utc) - timedelta(minutes=1))


def sign(writer, step, index, output):
    field = f'Signature{index}'
    box = {'free': (60, 60 + 60 * index, 260, 110 + 60 * index), 'page': (0, 0, 595, 842)}.get(step['place'])
    lock = fields.FieldMDPSpec(fields.FieldMDPAction.ALL) if step['lock'] else None
    level = step['certify'] if index == 0 else 0
    metadata = signers.PdfSignatureMetadata(
        field_name=field,
        md_algorithm=step['digest'],
        subfilter=fields.SigSeedSubFilter.PADES if step['pades'] else fields.SigSeedSubFilter.ADOBE_PKCS7_DETACHED,
        certify=level > 0,
        docmdp_permissions=fields.MDPPerm(level or 2),
    )
    signer = signers.SimpleSigner(certificate(step['by']), key(step['by']), SimpleCertificateStore(), prefer_pss=step['pss'])
    signers.PdfSigner(
        metadata,
        signer,
        timestamper=stamper(step['stamp']) if step['stamp'] else None,
        new_field_spec=fields.SigFieldSpec(field, box=box, field_mdp_spec=lock),
    ).sign_pdf(writer, output=output)


def change(writer, kind):
    reference, resources = writer.find_page_for_modification(0)
    page = reference.get_object()
    if kind == 'text':
        text = generic.StreamObject(stream_data=b'BT /F1 12 Tf 60 700 Td (Aditivo) Tj ET')
        writer.add_stream_to_page(0, writer.add_object(text))
    elif kind == 'annotation':
        note = {name('/Subtype'): name('/Square'), name('/Rect'): array(map(number, (60, 700, 200, 790)))}
        writer.register_annotation(reference, writer.add_object(generic.DictionaryObject(note)))
    elif kind == 'rotation':
        page[name('/Rotate')] = number(page.get('/Rotate', 0) + 90)
        writer.mark_update(reference)
    else:
        DocumentSecurityStore.supply_dss_in_writer(writer, None, certs=[certificate('ca')])


def build(case):
    output = BytesIO()
    contract = PdfFileReader(BytesIO(Path('contract.pdf').read_bytes()))
    copy_into_new_writer(contract, {'stream_xrefs': case['streams']}).write(output)
    for index, step in enumerate(case['steps']):
        writer, next_output = IncrementalPdfFileWriter(BytesIO(output.getvalue())), BytesIO()
        try:
            if step['kind'] == 'sign':
                sign(writer, step, index, next_output)
            elif step['kind'] == 'timestamp':
                signers.PdfTimeStamper(stamper('tsa')).timestamp_pdf(writer, 'sha256', output=next_output)
            else:
                change(writer, step['kind'])
                writer.write(next_output)
            output = next_output
        except signers.pdf_signer.SigningError:
            pass  # pyHanko does not sign after DocMDP level 1.
    return output.getvalue()


def accepts(signature, policy):
    context = ValidationContext(
        trust_roots=[certificate('root')], other_certs=[certificate('ca')], crls=crls, revocation_mode='require'
    )
    try:
        status = validate_pdf_signature(signature, context, **policy)
        stamp = status.timestamp_validity
        # Lastro ignores an unknown authority's intact timestamp, so pyHanko judges the signature without it.
        if stamp and stamp.intact and stamp.valid and stamp.signing_cert.dump() == certificate('unknown-tsa').dump():
            status = replace(status, timestamp_validity=None)
        return status.bottom_line
    except Exception:
        return False


# The two traits of gov.br: no nonRepudiation, and visible signatures after a certification.
for rule in DEFAULT_DIFF_POLICY.form_rule.field_rules:
    if hasattr(rule, 'allow_new_visible_after_certify'):
        rule.allow_new_visible_after_certify = True
usage = KeyUsageConstraints(key_usage={'digital_signature', 'non_repudiation'}, match_all_key_usages=False)

verdicts = []
for index, case in enumerate(json.loads(Path('cases.json').read_text())):
    pdf = build(case)
    Path(f'{index}.pdf').write_bytes(pdf)
    signatures = PdfFileReader(BytesIO(pdf)).embedded_regular_signatures
    verdicts.append([accepts(one, {'key_usage_settings': usage}) for one in signatures])
print(json.dumps(verdicts))
